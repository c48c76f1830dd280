package io.balsa.benchmarks;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Keeps an {@link Account} under each key. A command is a key, to whose account it adds; the reply is the balance. */
interface Accounts<K, S> extends TypedMachine<K, Long, S> {
    long AMOUNT = 1_000;

    void remove(K key);

    /** Keeps the accounts in a {@link StateMap}. */
    class InPages<K extends Comparable<K>> implements Accounts<K, FrozenMap<K, Account>> {
        final StateMap<K, Account> all;

        InPages(Class<K> keys) {
            all = StateMap.of(keys, Account.class);
        }

        @Override
        public Long apply(K key) {
            return all.compute(key, (same, old) -> Account.after(old, same, AMOUNT)).balance();
        }

        @Override
        public void remove(K key) {
            all.remove(key);
        }

        @Override
        public FrozenMap<K, Account> snapshot() {
            return all.freeze();
        }

        @Override
        public void restore(FrozenMap<K, Account> state) {
            all.restore(state);
        }
    }

    /** Keeps the accounts in a {@link TreePMap}. */
    class Persistent<K extends Comparable<K>> implements Accounts<K, TreePMap<K, Account>> {
        private TreePMap<K, Account> all = TreePMap.empty();

        @Override
        public Long apply(K key) {
            final Account account = Account.after(all.get(key), key, AMOUNT);
            all = all.plus(key, account);
            return account.balance();
        }

        @Override
        public void remove(K key) {
            all = all.minus(key);
        }

        @Override
        public TreePMap<K, Account> snapshot() {
            return all;
        }

        @Override
        public void restore(TreePMap<K, Account> state) {
            all = state;
        }
    }
}
