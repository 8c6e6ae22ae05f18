package org.pdtoolkit.kv;

/**
 * An alarm raised for one member, which affects the whole cluster.
 *
 * @param automatic whether the member raised the alarm itself because its store is full. Such an
 *     alarm clears itself when there is space again; a manual alarm stays until it is deactivated
 */
public record Alarm(long memberId, Type type, boolean automatic) {
    /** Alarm type. The ids match etcd's and are part of the log and record formats. */
    public enum Type {
        NOSPACE(1),
        CORRUPT(2);

        private final int id;

        Type(int id) {
            this.id = id;
        }

        public int id() {
            return id;
        }
    }
}
