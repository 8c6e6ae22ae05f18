package org.pdtoolkit.ctl.cli;

import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The completion candidates of an argument that depend on the arguments before it.
 *
 * @param first the candidates for the scripts of bash, zsh and fish, which offer them only for the
 *     argument's first word
 * @param after returns the candidates that may follow the command's arguments so far; {@code @name}
 *     stands for those of a {@link CompletionSource}
 */
public record DependentValues(List<String> first, UnaryOperator<List<String>> after)
        implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        return first.iterator();
    }
}
