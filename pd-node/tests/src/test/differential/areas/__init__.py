"""The areas in the order in which they run. One with the WEIGHT 0 has a single episode, which is not shrunk."""

from areas.data import Keyspaces, ResourceGroups, SafePoints, Storage
from areas.failures import Recovery, Sites
from areas.operators import Checkers, Merges, Operators
from areas.regions import Regions
from areas.rules import Labels, Rules
from areas.settings import Schedulers, Settings
from areas.stores import Stores
from areas.timestamps import Timestamps

AREAS = {
    area.__name__.lower(): area
    for area in (
        Stores,
        Regions,
        Rules,
        Labels,
        Settings,
        Schedulers,
        Operators,
        Checkers,
        Merges,
        SafePoints,
        ResourceGroups,
        Keyspaces,
        Storage,
        Timestamps,
        Sites,
        Recovery,
    )
}
