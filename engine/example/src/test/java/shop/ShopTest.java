package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.StateMachineContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import shop.Shop.Add;
import shop.Shop.Buy;
import shop.Shop.Command;
import shop.Shop.Line;

class ShopTest extends StateMachineContract<Long> {
    private static final RecordCodec<Command> COMMANDS = RecordCodec.of(Command.class);

    @Override
    protected StateMachine<Long> newMachine() {
        return TypedNode.stateMachine(new Shop());
    }

    @Override
    protected byte[] command(RandomGenerator random, long number) {
        final String cart = "cart" + random.nextInt(12);
        return COMMANDS.encode(random.nextInt(8) == 0 ? new Buy(cart) : new Add(new Line(cart, "i" + number % 20)));
    }

    @Test
    void anOrderTakesAllLinesOfItsCartAndNoOthers() {
        final Shop shop = new Shop();
        for (final String cart : List.of("ad", "ada", "ada\0", "adam")) {
            List.of("", "tea", "tea", "\uffff").forEach(item -> shop.apply(new Add(new Line(cart, item))));
        }
        assertEquals(1, shop.apply(new Buy("ada")));
        assertEquals(0, shop.apply(new Buy("ada")));
        assertEquals(Map.of("", 1L, "tea", 2L, "\uffff", 1L), shop.snapshot().sold());
        assertEquals(9, shop.snapshot().lines().size());
    }
}
