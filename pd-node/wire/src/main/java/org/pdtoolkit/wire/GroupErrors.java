package org.pdtoolkit.wire;

import io.grpc.Status;

/**
 * Catalogue of errors about affinity groups and meta-service groups. See {@link ErrorCatalogue} for
 * the conventions.
 */
public enum GroupErrors implements ErrorRow {
    AFFINITY_CONTENT(
            "PD-2101",
            refused("affinity:ErrAffinityGroupContent", 400),
            "invalid affinity group content, %s",
            "correct the request"),
    AFFINITY_ID(
            "PD-2102",
            refused("affinity:ErrInvalidGroupID", 400),
            "invalid group id %s: should contain only letters (a-z, A-Z), numbers (0-9), hyphens"
                    + " (-) and underscores (_), and be 1-64 characters long",
            "choose another id"),
    AFFINITY_EMPTY(
            "PD-2103",
            refused("affinity:ErrEmptyRequest", 400),
            "%s",
            "specify at least one affinity group"),
    AFFINITY_BOTH(
            "PD-2104",
            refused("affinity:ErrAffinityGroupConflict", 400),
            "affinity group %s cannot appear in both add and remove operations in the same request",
            "add and remove in separate requests"),
    AFFINITY_UNKNOWN(
            "PD-2105",
            refused("affinity:ErrAffinityGroupNotFound", 404),
            "affinity group %s not found",
            Hints.AFFINITY),
    AFFINITY_EXISTS(
            "PD-2106",
            refused("affinity:ErrAffinityGroupExist", 409),
            "affinity group %s already exists",
            Hints.AFFINITY),

    META_UNKNOWN("PD-2111", refused("", 404), "unknown meta-service group", Hints.META),
    META_COUNT(
            "PD-2112",
            refused("", 400),
            "assignment count must be non-negative",
            "send a count of 0 or more"),
    META_DISABLED(
            "PD-2113",
            refused("", 500),
            "meta-service group is disabled",
            "enable the group first"),
    META_IN_USE(
            "PD-2114",
            refused("", 400),
            "cannot delete meta-service group with assigned keyspaces: %s",
            "assign the keyspaces another meta_service_group_id first"),
    META_INVALID("PD-2115", refused("", 400), "%s", "send group ids with their addresses");

    private final ErrorDefinition definition;

    GroupErrors(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    private static ErrorForm refused(String name, int http) {
        return ErrorForm.grpc(Status.Code.INVALID_ARGUMENT, http).named(name);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static final class Hints {
        static final String AFFINITY = "list the groups with 'pdctl config affinity show'";
        static final String META = "list the groups with 'pdctl meta-service-group list'";
    }
}
