"""PD's protobuf messages, from the descriptors that the build writes, as plain dictionaries.

A bytes field is written as text if it is printable, and otherwise as "hex:" and its digits.
"""

import pathlib
import sys

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, unknown_fields

ROOT = pathlib.Path(__file__).resolve().parents[5]
DESCRIPTORS = ROOT / "pd-node" / "wire" / "target" / "descriptors" / "messages.desc"
if not DESCRIPTORS.is_file():
    sys.exit("%s is missing; run 'rm -r pd-node/wire/target && scripts/build'" % DESCRIPTORS)
POOL = descriptor_pool.DescriptorPool()
for proto in descriptor_pb2.FileDescriptorSet.FromString(DESCRIPTORS.read_bytes()).file:
    POOL.Add(proto)
HEX = "hex:"


def message_class(name):
    return message_factory.GetMessageClass(POOL.FindMessageTypeByName(name))


def method(name):
    """Returns the path and the request and response classes of SERVICE/METHOD, or of a method of pdpb.PD."""
    name = name if "/" in name else "pdpb.PD/" + name
    found = POOL.FindMethodByName(name.replace("/", "."))
    return "/" + name, message_class(found.input_type.full_name), message_class(found.output_type.full_name)


def from_json(kind, fields):
    """Returns a message of a class. A field whose value is None stays unset."""
    known = kind.DESCRIPTOR.fields_by_name
    return kind(**{name: _each(known[name], value, _parse) for name, value in fields.items() if value is not None})


def to_json(message):
    """Returns the fields that are set. A field that pd-node's messages lack appears under its number."""
    fields = {field.name: _each(field, value, _show) for field, value in message.ListFields()}
    for unknown in unknown_fields.UnknownFieldSet(message):
        # Go also sends an empty message for a field that cannot be nil.
        if unknown.data:
            fields["#%d" % unknown.field_number] = repr(unknown.data)
    return fields


def _each(field, value, convert):
    if field.message_type and field.message_type.GetOptions().map_entry:
        item = field.message_type.fields_by_name["value"]
        key = str if convert is _show or field.message_type.fields[0].type == field.TYPE_STRING else int
        return {key(name): convert(item, value[name]) for name in sorted(value)}
    return [convert(field, item) for item in value] if field.is_repeated else convert(field, value)


def _parse(field, value):
    if field.message_type:
        return from_json(message_class(field.message_type.full_name), value)
    if field.type != field.TYPE_BYTES:
        return value
    return bytes.fromhex(value.removeprefix(HEX)) if value.startswith(HEX) else value.encode()


def _show(field, value):
    if field.message_type:
        return to_json(value)
    if field.enum_type and value in field.enum_type.values_by_number:
        return field.enum_type.values_by_number[value].name
    if field.type != field.TYPE_BYTES:
        return value
    text = value.decode("latin-1")
    return text if text.isascii() and text.isprintable() and not text.startswith(HEX) else HEX + value.hex()
