package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.pdtoolkit.raft.confchange.ConfigurationDraft;

/**
 * A membership change. An empty change with transition AUTO leaves a joint configuration.
 *
 * <p>Encoded as etcd's {@code ConfChangeV2} protobuf. Entries of type {@link EntryType#CONF_CHANGE}
 * use etcd's {@code ConfChange}, which holds exactly one operation.
 *
 * @param changes applied atomically, in order
 * @param context opaque application data; not copied
 */
public record ConfChange(Transition transition, List<Change> changes, byte[] context) {
    /** The empty change that makes the group leave a joint configuration. */
    public static final ConfChange LEAVE_JOINT =
            new ConfChange(Transition.AUTO, List.of(), new byte[0]);

    public ConfChange {
        Objects.requireNonNull(transition, "transition");
        Objects.requireNonNull(context, "context");
        changes = List.copyOf(changes);
    }

    /** Returns a simple change with one operation. */
    public static ConfChange of(ChangeType type, long nodeId, byte[] context) {
        return new ConfChange(Transition.AUTO, List.of(new Change(type, nodeId)), context);
    }

    /** Returns whether this change leaves a joint configuration. */
    public boolean isLeaveJoint() {
        return changes.isEmpty() && transition == Transition.AUTO;
    }

    /** Returns whether this change enters a joint configuration. */
    public boolean isEnterJoint() {
        return transition != Transition.AUTO || changes.size() > 1;
    }

    /**
     * Encodes this change for a {@link EntryType#CONF_CHANGE_V2} entry. The result is never empty.
     */
    public byte[] encode() {
        ProtoWriter writer = new ProtoWriter();
        writer.number(1, transition.ordinal());
        for (Change change : changes) {
            ProtoWriter inner = new ProtoWriter();
            inner.number(1, change.type().ordinal());
            inner.number(2, change.nodeId());
            writer.bytes(2, inner.toByteArray());
        }
        if (context.length > 0) {
            writer.bytes(3, context);
        }
        return writer.toByteArray();
    }

    /**
     * Encodes this change for a {@link EntryType#CONF_CHANGE} entry.
     *
     * @throws IllegalArgumentException unless this is a simple change with one operation
     */
    public byte[] encodeV1() {
        if (changes.size() != 1 || transition != Transition.AUTO) {
            throw new IllegalArgumentException(
                    "a V1 conf change must be a simple change with exactly one operation: " + this);
        }
        ProtoWriter writer = new ProtoWriter();
        writer.number(1, 0);
        writer.number(2, changes.get(0).type().ordinal());
        writer.number(3, changes.get(0).nodeId());
        if (context.length > 0) {
            writer.bytes(4, context);
        }
        return writer.toByteArray();
    }

    /**
     * Decodes the change in {@code entry}.
     *
     * @throws IllegalArgumentException if the entry is a normal entry or is malformed
     */
    public static ConfChange decode(Entry entry) {
        return switch (entry.type()) {
            case NORMAL -> throw new IllegalArgumentException("not a membership change: " + entry);
            case CONF_CHANGE -> decodeV1(entry.data());
            case CONF_CHANGE_V2 -> decodeV2(entry.data());
        };
    }

    private static ConfChange decodeV1(byte[] data) {
        ProtoReader reader = new ProtoReader(data);
        ChangeType type = ChangeType.ADD_NODE;
        long nodeId = 0;
        byte[] context = {};
        while (reader.next()) {
            switch (reader.field()) {
                case 2 -> type = constant(ChangeType.values(), reader.number());
                case 3 -> nodeId = reader.number();
                case 4 -> context = reader.bytes();
                default -> reader.skip();
            }
        }
        return of(type, nodeId, context);
    }

    private static ConfChange decodeV2(byte[] data) {
        ProtoReader reader = new ProtoReader(data);
        Transition transition = Transition.AUTO;
        List<Change> changes = new ArrayList<>();
        byte[] context = {};
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> transition = constant(Transition.values(), reader.number());
                case 2 -> changes.add(decodeChange(reader.bytes()));
                case 3 -> context = reader.bytes();
                default -> reader.skip();
            }
        }
        return new ConfChange(transition, changes, context);
    }

    private static Change decodeChange(byte[] data) {
        ProtoReader reader = new ProtoReader(data);
        ChangeType type = ChangeType.ADD_NODE;
        long nodeId = 0;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> type = constant(ChangeType.values(), reader.number());
                case 2 -> nodeId = reader.number();
                default -> reader.skip();
            }
        }
        return new Change(type, nodeId);
    }

    private static <T> T constant(T[] values, long number) {
        if (number < 0 || number >= values.length) {
            throw new IllegalArgumentException(
                    "membership change has an unknown change type or transition: " + number);
        }
        return values[(int) number];
    }

    /**
     * Returns a function that applies this change's operations to a mutable {@link
     * ConfigurationDraft}.
     */
    Consumer<ConfigurationDraft> operations() {
        return draft -> {
            for (Change change : changes) {
                switch (change.type()) {
                    case ADD_NODE -> draft.addVoter(change.nodeId());
                    case ADD_LEARNER_NODE -> draft.addLearner(change.nodeId());
                    case REMOVE_NODE -> draft.remove(change.nodeId());
                    case UPDATE_NODE -> {
                        // UPDATE_NODE carries data for the application and does not change the Raft
                        // configuration.
                    }
                }
            }
        };
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof ConfChange)) {
            return false;
        }
        ConfChange that = (ConfChange) other;
        return transition == that.transition
                && changes.equals(that.changes)
                && Arrays.equals(context, that.context);
    }

    @Override
    public int hashCode() {
        return 31 * changes.hashCode() + 7 * transition.ordinal() + Arrays.hashCode(context);
    }

    /** Formats this change as etcd does. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("transition:").append(transition.text());
        for (Change change : changes) {
            text.append(" changes:{type:")
                    .append(change.type().text())
                    .append(" node_id:")
                    .append(Long.toUnsignedString(change.nodeId()))
                    .append('}');
        }
        if (context.length > 0) {
            text.append(" context:").append(Formats.quoted(context));
        }
        return text.toString();
    }
}
