package org.pdtoolkit.ctl.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Stream;
import net.thisptr.jackson.jq.BuiltinFunctionLoader;
import net.thisptr.jackson.jq.Expression;
import net.thisptr.jackson.jq.Function;
import net.thisptr.jackson.jq.JsonQuery;
import net.thisptr.jackson.jq.Scope;
import net.thisptr.jackson.jq.Version;
import net.thisptr.jackson.jq.exception.JsonQueryException;
import org.pdtoolkit.ctl.client.Cancellation;

/**
 * The builtins of jq 1.7: those of jackson-jq, the Java functions here, and {@code builtins.jq}.
 */
final class JqBuiltins {
    /** Thrown by {@code halt} to end the expression without an error. */
    static final class Halt extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A function with one result for each combination of its arguments' values. */
    private interface Builtin {
        JsonNode apply(JsonNode input, List<JsonNode> arguments) throws JsonQueryException;
    }

    private final Scope scope = Scope.newEmptyScope();

    private JqBuiltins() {}

    /**
     * Returns a scope with all builtins. {@code stderr} receives the output of debug and stderr.
     */
    static Scope load(Version version, Consumer<String> stderr) {
        JqBuiltins builtins = new JqBuiltins();
        BuiltinFunctionLoader.getInstance()
                .listFunctions(version, builtins.scope)
                .forEach((name, function) ->
                        builtins.scope.addFunction(name, cancellable(function)));
        ObjectNode environment = JsonNodeFactory.instance.objectNode();
        System.getenv().forEach(environment::put);
        builtins.scope.setValue("ENV", environment);
        builtins.addMath();
        builtins.addDates();
        builtins.add(
                "stderr",
                0,
                (in, none) -> {
                    stderr.accept(in.isTextual() ? in.asText().stripTrailing() : in.toString());
                    return in;
                });
        builtins.add(
                "halt",
                0,
                (in, none) -> {
                    throw new Halt();
                });
        return builtins.withDefinitions(version);
    }

    /**
     * The library has no hook for Ctrl-C, but every long loop calls a builtin or runs inside one.
     */
    private static Function cancellable(Function builtin) {
        return (scope, arguments, in, path, output, version) -> {
            Cancellation.check();
            builtin.apply(
                    scope,
                    arguments,
                    in,
                    path,
                    (result, at) -> {
                        Cancellation.check();
                        output.emit(result, at);
                    },
                    version);
        };
    }

    /**
     * Evaluates {@code builtins.jq}, and returns the scope in which its definitions are visible.
     */
    private Scope withDefinitions(Version version) {
        List<Scope> found = new ArrayList<>();
        scope.addFunction("_scope", 0, (inner, arguments, in, path, output, v) -> found.add(inner));
        try (InputStream in = JqBuiltins.class.getResourceAsStream("/builtins.jq")) {
            JsonQuery.compile(
                            new String(in.readAllBytes(), StandardCharsets.UTF_8) + "_scope",
                            version)
                    .apply(Scope.newChildScope(scope), NullNode.getInstance(), result -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found.get(0);
    }

    private void addMath() {
        addUnary("fabs", Math::abs);
        addUnary("trunc", x -> x < 0 ? Math.ceil(x) : Math.floor(x));
        addUnary("rint", Math::rint);
        addUnary("nearbyint", Math::rint);
        addUnary("logb", x -> x == 0 ? Double.NEGATIVE_INFINITY : Math.getExponent(x));
        addBinary("fmin", Math::min);
        addBinary("fmax", Math::max);
        addBinary("fmod", (a, b) -> a % b);
        addBinary("hypot", Math::hypot);
        addBinary("copysign", Math::copySign);
        addBinary("drem", Math::IEEEremainder);
        addBinary("remainder", Math::IEEEremainder);
        addBinary("nextafter", Math::nextAfter);
        addBinary("nexttoward", Math::nextAfter);
    }

    private void addDates() {
        ZoneId utc = ZoneId.of("UTC");
        add("gmtime", 0, (in, none) -> JqDates.brokenDown(number(in), utc));
        add("localtime", 0, (in, none) -> JqDates.brokenDown(number(in), ZoneId.systemDefault()));
        add("mktime", 0, (in, none) -> LongNode.valueOf(JqDates.time(in, utc).toEpochSecond()));
        add(
                "strftime",
                1,
                (in, format) ->
                        TextNode.valueOf(
                                JqDates.format(JqDates.time(in, utc), format.get(0).asText())));
        add(
                "strflocaltime",
                1,
                (in, format) ->
                        TextNode.valueOf(
                                JqDates.format(
                                        JqDates.time(in, ZoneId.systemDefault()),
                                        format.get(0).asText())));
        add("strptime", 1, (in, format) -> JqDates.parse(in.asText(), format.get(0).asText()));
    }

    private void addUnary(String name, DoubleUnaryOperator function) {
        add(name, 0, (in, none) -> DoubleNode.valueOf(function.applyAsDouble(number(in))));
    }

    private void addBinary(String name, DoubleBinaryOperator function) {
        add(
                name,
                2,
                (in, both) ->
                        DoubleNode.valueOf(
                                function.applyAsDouble(number(both.get(0)), number(both.get(1)))));
    }

    private static double number(JsonNode value) throws JsonQueryException {
        if (!value.isNumber()) {
            throw new JsonQueryException("%s number required", value);
        }
        return value.doubleValue();
    }

    private void add(String name, int arity, Builtin builtin) {
        scope.addFunction(
                name,
                arity,
                (caller, arguments, in, path, output, version) -> {
                    List<List<JsonNode>> combinations = List.of(List.of());
                    for (Expression argument : arguments) {
                        List<List<JsonNode>> shorter = combinations;
                        List<List<JsonNode>> longer = new ArrayList<>();
                        argument.apply(
                                caller,
                                in,
                                value ->
                                        shorter.forEach(some ->
                                                longer.add(
                                                        Stream.concat(
                                                                        some.stream(),
                                                                        Stream.of(value))
                                                                .toList())));
                        combinations = longer;
                    }
                    for (List<JsonNode> values : combinations) {
                        output.emit(apply(name, builtin, in, values), null);
                    }
                });
    }

    private static JsonNode apply(String name, Builtin builtin, JsonNode in, List<JsonNode> values)
            throws JsonQueryException {
        try {
            return builtin.apply(in, values);
        } catch (DateTimeException e) {
            throw new JsonQueryException(name + ": " + e.getMessage());
        }
    }
}
