package org.pdtoolkit.kv;

/** A role's access to a key range. */
public record Permission(KeyRange range, Access access) {
    public enum Access {
        READ,
        WRITE,
        READ_WRITE;

        public boolean reads() {
            return this != WRITE;
        }

        public boolean writes() {
            return this != READ;
        }
    }
}
