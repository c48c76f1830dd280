package io.balsa.manual;

/** Names a setting by its section of docs/settings.md and its name there. */
record Setting(String section, String name) {
    @Override
    public String toString() {
        return name + " under '" + section + "'";
    }
}
