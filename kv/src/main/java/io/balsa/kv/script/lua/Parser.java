package io.balsa.kv.script.lua;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.balsa.kv.script.lua.Lexer.Token;

/** Builds the tree of a chunk by recursive descent. */
final class Parser {
    private static final int MAX_LEVELS = 200;
    private static final Set<String> BLOCK_ENDS = Set.of("end", "else", "elseif", "until", Lexer.END);

    private final Lexer tokens;
    private final Budget budget;
    private Scope scope;
    private int levels;

    Parser(Lexer tokens, Budget budget) {
        this.tokens = tokens;
        this.budget = budget;
        scope = new Scope(null, budget);
    }

    Expression.Definition chunk() {
        scope.hasVarargs = true;
        final Statement body = block();
        tokens.expect(Lexer.END);
        return scope.define(0, body);
    }

    private void descend() {
        if (++levels > MAX_LEVELS) {
            throw new LuaException("chunk has too many syntax levels").at(tokens.line());
        }
    }

    private Statement block() {
        final int firstSlot = scope.nextSlot();
        final Statement block = statements();
        scope.release(firstSlot);
        return block;
    }

    private Statement statements() {
        descend();
        final List<Statement> statements = new ArrayList<>();
        boolean last = false;
        while (!last && !BLOCK_ENDS.contains(tokens.kind())) {
            last = tokens.sees("return") || tokens.sees("break");
            statements.add(statement());
            tokens.accept(";");
        }
        levels--;
        return new Statement.Block(List.copyOf(statements));
    }

    private Statement statement() {
        return switch (tokens.kind()) {
            case "if" -> conditional(tokens.take());
            case "while" -> whileLoop(tokens.take());
            case "do" -> blockToEnd(tokens.take());
            case "for" -> forLoop(tokens.take());
            case "repeat" -> repeatLoop(tokens.take());
            case "function" -> namedFunction(tokens.take());
            case "local" -> declaration(tokens.take());
            case "return" -> {
                tokens.take();
                final boolean bare = BLOCK_ENDS.contains(tokens.kind()) || tokens.sees(";");
                yield new Statement.Return(bare ? List.of() : expressions());
            }
            case "break" -> {
                tokens.take();
                if (scope.openLoops == 0) {
                    throw tokens.error("no loop to break");
                }
                yield new Statement.Break();
            }
            default -> callOrAssignment();
        };
    }

    private Statement blockToEnd(Token opening) {
        final Statement block = block();
        tokens.close("end", opening);
        return block;
    }

    private Statement conditional(Token opening) {
        final List<Statement.Branch> branches = new ArrayList<>();
        do {
            final Expression condition = expression();
            tokens.expect("then");
            branches.add(new Statement.Branch(condition, block()));
        } while (tokens.accept("elseif"));
        if (tokens.accept("else")) {
            branches.add(new Statement.Branch(new Expression.Literal(true), block()));
        }
        tokens.close("end", opening);
        return new Statement.If(List.copyOf(branches));
    }

    private Statement whileLoop(Token opening) {
        return new Statement.While(expression(), loopBody(List.of(), opening));
    }

    private Statement forLoop(Token opening) {
        final List<String> names = names();
        final int slot = scope.nextSlot();
        if (names.size() == 1 && !tokens.sees("in")) {
            if (!tokens.accept("=")) {
                throw tokens.error("'=' or 'in' expected");
            }
            final Expression from = expression();
            tokens.expect(",");
            final Expression to = expression();
            final Expression by = tokens.accept(",") ? expression() : new Expression.Literal(1.0);
            return new Statement.NumericFor(slot, from, to, by, loopBody(names, opening), opening.line());
        }
        tokens.expect("in");
        return new Statement.GenericFor(slot, names.size(), expressions(), loopBody(names, opening), opening.line());
    }

    private Statement loopBody(List<String> names, Token opening) {
        tokens.expect("do");
        final int firstSlot = scope.declare(names, opening.line());
        scope.openLoops++;
        final Statement body = blockToEnd(opening);
        scope.openLoops--;
        scope.release(firstSlot);
        return body;
    }

    private Statement repeatLoop(Token opening) {
        final int firstSlot = scope.nextSlot();
        scope.openLoops++;
        final Statement body = statements();
        scope.openLoops--;
        tokens.close("until", opening);
        final Expression until = expression(); // sees the locals of the body
        scope.release(firstSlot);
        return new Statement.Repeat(body, until);
    }

    private Statement namedFunction(Token opening) {
        Expression.Target target = scope.resolve(tokens.name(), opening.line());
        while (tokens.accept(".")) {
            target = field(target);
        }
        final boolean method = tokens.accept(":");
        return new Statement.Assignment(List.of(method ? field(target) : target), List.of(function(opening, method)),
            opening.line());
    }

    private Statement declaration(Token opening) {
        if (tokens.sees("function")) {
            final Token keyword = tokens.take();
            final int slot = scope.declare(List.of(tokens.name()), opening.line());
            return new Statement.LocalFunction(slot, function(keyword, false));
        }
        final List<String> names = names();
        final List<Expression> values = tokens.accept("=") ? expressions() : List.of();
        return new Statement.Declaration(scope.declare(names, opening.line()), names.size(), values);
    }

    private Statement callOrAssignment() {
        final Expression first = suffixed();
        if (first instanceof Expression.Multiple call) {
            return new Statement.Invocation(call);
        }
        final List<Expression.Target> targets = new ArrayList<>(List.of(target(first)));
        while (tokens.accept(",")) {
            targets.add(target(suffixed()));
        }
        tokens.expect("=");
        return new Statement.Assignment(List.copyOf(targets), expressions(), tokens.previousLine());
    }

    private Expression.Target target(Expression expression) {
        if (expression instanceof Expression.Target target) {
            return target;
        }
        throw tokens.error("syntax error");
    }

    private List<String> names() {
        final List<String> names = new ArrayList<>();
        do {
            names.add(tokens.name());
        } while (tokens.accept(","));
        return names;
    }

    private List<Expression> expressions() {
        final List<Expression> expressions = new ArrayList<>();
        do {
            expressions.add(expression());
        } while (tokens.accept(","));
        return List.copyOf(expressions);
    }

    private Expression expression() {
        return above(0);
    }

    /** Parses an expression whose operators have a higher precedence than this. */
    private Expression above(int precedence) {
        descend();
        Expression left = operand();
        Operator operator = Operator.of(tokens.kind());
        while (operator != null && operator.precedence > precedence) {
            tokens.take();
            final Expression right = above(operator.precedence - (operator.groupsToTheRight() ? 1 : 0));
            left = new Expression.Binary(operator, left, right, tokens.previousLine());
            operator = Operator.of(tokens.kind());
        }
        levels--;
        return left;
    }

    private Expression operand() {
        return switch (tokens.kind()) {
            case "not" -> new Expression.Not(afterUnaryOperator());
            case "-" -> new Expression.Negation(afterUnaryOperator(), tokens.previousLine());
            case "#" -> new Expression.Length(afterUnaryOperator(), tokens.previousLine());
            case Lexer.NUMBER, Lexer.STRING, "nil" -> new Expression.Literal(tokens.take().value());
            case "true", "false" -> new Expression.Literal(tokens.take().kind().equals("true"));
            case "{" -> constructor(tokens.take());
            case "function" -> function(tokens.take(), false);
            case "..." -> {
                if (!scope.hasVarargs) {
                    throw tokens.error("cannot use '...' outside a vararg function");
                }
                tokens.take();
                yield new Expression.Varargs();
            }
            default -> suffixed();
        };
    }

    private Expression afterUnaryOperator() {
        tokens.take();
        return above(Operator.UNARY_PRECEDENCE);
    }

    private Expression primary() {
        if (tokens.sees(Lexer.NAME)) {
            return scope.resolve(tokens.name(), tokens.previousLine());
        }
        if (!tokens.sees("(")) {
            throw tokens.error("unexpected symbol");
        }
        final Token opening = tokens.take();
        final Expression inner = expression();
        tokens.close(")", opening);
        return new Expression.Parenthesized(inner);
    }

    private Expression suffixed() {
        Expression result = primary();
        while (true) {
            final int line = tokens.line();
            if (tokens.accept(".")) {
                result = field(result);
            } else if (tokens.sees("[")) {
                result = new Expression.Index(result, bracketedKey(), line);
            } else if (tokens.accept(":")) {
                result = new Expression.MethodCall(result, tokens.name(), arguments(), line);
            } else if (tokens.sees("(") || tokens.sees("{") || tokens.sees(Lexer.STRING)) {
                result = new Expression.Call(result, arguments(), line);
            } else {
                return result;
            }
        }
    }

    private Expression.Target field(Expression table) {
        return new Expression.Index(table, new Expression.Literal(tokens.name()), tokens.previousLine());
    }

    private Expression bracketedKey() {
        tokens.expect("[");
        final Expression key = expression();
        tokens.expect("]");
        return key;
    }

    private List<Expression> arguments() {
        if (tokens.sees("{") || tokens.sees(Lexer.STRING)) {
            return List.of(operand());
        }
        if (!tokens.sees("(")) {
            throw tokens.error("function arguments expected");
        }
        if (tokens.line() != tokens.previousLine()) {
            throw tokens.error("ambiguous syntax (function call x new statement)");
        }
        final Token opening = tokens.take();
        final List<Expression> arguments = tokens.sees(")") ? List.of() : expressions();
        tokens.close(")", opening);
        return arguments;
    }

    private Expression constructor(Token opening) {
        final List<Expression.Item> items = new ArrayList<>();
        while (!tokens.sees("}")) {
            Expression key = null;
            if (tokens.sees("[") || tokens.sees(Lexer.NAME) && tokens.seesAfter("=")) {
                key = tokens.sees("[") ? bracketedKey() : new Expression.Literal(tokens.name());
                tokens.expect("=");
            }
            items.add(new Expression.Item(key, expression()));
            if (!tokens.accept(",") && !tokens.accept(";")) {
                break;
            }
        }
        tokens.close("}", opening);
        return new Expression.Constructor(List.copyOf(items), opening.line());
    }

    private Expression function(Token opening, boolean method) {
        scope = new Scope(scope, budget);
        final List<String> parameters = new ArrayList<>(method ? List.of("self") : List.of());
        tokens.expect("(");
        if (!tokens.sees(")")) {
            do {
                if (tokens.accept("...")) {
                    scope.hasVarargs = true;
                } else if (tokens.sees(Lexer.NAME)) {
                    parameters.add(tokens.name());
                } else {
                    throw tokens.error("<name> or '...' expected");
                }
            } while (!scope.hasVarargs && tokens.accept(","));
        }
        tokens.expect(")");
        scope.declare(parameters, opening.line());
        final Expression definition = scope.define(parameters.size(), blockToEnd(opening));
        scope = scope.outer;
        return definition;
    }
}
