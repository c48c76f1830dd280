package io.balsa.harness.report;

/** Gives each measured system a colour that belongs to no other system. */
public enum SystemColour {
    BALSA("#0b6e4f"),
    // Balsa through another call or with another setting: greens, teals and olives
    TYPED("#5cb531"),
    STREAM("#17b3b3"),
    FOLLOWERSTREAM("#7fd4d9"),
    SEALED("#8a8f12"),
    CALLS("#8fd6a8"),
    TYPEDCALLS("#3d7a1f"),
    TYPEDZGC("#9be36b"),
    BATCHED("#2f8f83"),
    CLIENT("#0d5c73"),
    FOLLOWER("#3ecf8e"),
    COUNTER("#b5cc2e"),
    SCRIPT("#4a5d16"),
    // floors: greys
    FILES("#b0b0b0"),
    MAPPED("#808080"),
    UDP("#555555"),
    TCP("#2b2b2b"),
    // other engines and stores
    JGROUPS("#e08e0b"),
    JGROUPSTYPED("#b36b00"),
    JGROUPSZGC("#7a4a00"),
    JGROUPSSTREAM("#f5bd62"),
    AERON("#7b3fa0"),
    SOFAJRAFT("#1f5fa8"),
    RATIS("#c1272d"),
    RATISCLIENT("#e8777b"),
    ETCD("#5aa9f0"),
    REDIS("#d1409a"),
    // other ways to count words
    JDK("#6f86b5"),
    COREUTILS("#a05a2c"),
    DUCKDB("#e3c11b"),
    SPARK("#f0743a"),
    /** Stands for all other systems in a picture that only sets Balsa apart from them. */
    PEER("#b9c0ca");

    private final String rgb;

    SystemColour(String rgb) {
        this.rgb = rgb;
    }

    /** Returns the colour as SVG writes it. */
    public String rgb() {
        return rgb;
    }
}
