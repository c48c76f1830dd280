/**
 * Measures hosts that run many groups. {@code ManyGroups} compares their rates for {@code rig groups}.
 * {@code GroupCosts} measures, for {@code rig group-costs}, what a group costs and how much it disturbs its neighbours.
 * {@code FollowerDelay} times lone commands at followers, with and without hosts, for {@code rig followers}.
 */
package io.balsa.benchmarks.rig.scenarios.groups;
