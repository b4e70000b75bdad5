package io.penstock.controlplane.streams.message;

import dev.cel.bundle.CelBuilder;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelMutableAst;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableMutableAst;
import dev.cel.common.navigation.CelNavigableMutableExpr;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import java.util.Optional;

/** Makes arithmetic independent of whether JSON writes 31 or 31.0. Whole numbers stay integers, so that long ids stay exact. */
final class JsonArithmetic {
    private static final String DIVIDE = "_/_";
    private static final String QUOTIENT = "@quotient";

    private JsonArithmetic() {}

    static void addTo(CelBuilder builder) {
        mixed(builder, "_+_", (a, b) -> a + b);
        mixed(builder, "_-_", (a, b) -> a - b);
        mixed(builder, "_*_", (a, b) -> a * b);
        mixed(builder, DIVIDE, (a, b) -> a / b);
        builder.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                QUOTIENT, CelOverloadDecl.newGlobalOverload(QUOTIENT, SimpleType.DYN, SimpleType.DYN, SimpleType.DYN)));
        builder.addFunctionBindings(
                CelFunctionBinding.from(QUOTIENT, Number.class, Number.class, JsonArithmetic::quotient));
    }

    private static void mixed(CelBuilder builder, String operator, CelFunctionOverload.Binary<Double, Double> apply) {
        String intFirst = "int" + operator + "double";
        String intLast = "double" + operator + "int";
        builder.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(
                operator,
                CelOverloadDecl.newGlobalOverload(intFirst, SimpleType.DOUBLE, SimpleType.INT, SimpleType.DOUBLE),
                CelOverloadDecl.newGlobalOverload(intLast, SimpleType.DOUBLE, SimpleType.DOUBLE, SimpleType.INT)));
        builder.addFunctionBindings(CelFunctionBinding.fromOverloads(
                operator,
                CelFunctionBinding.from(intFirst, Long.class, Double.class, (a, b) -> apply.apply(a.doubleValue(), b)),
                CelFunctionBinding.from(intLast, Double.class, Long.class, (a, b) -> apply.apply(a, b.doubleValue()))));
    }

    /** Replaces each division that may meet a JSON integer by one that keeps the fraction. The result must be checked again. */
    static CelAbstractSyntaxTree keepingFractions(CelAbstractSyntaxTree checked) {
        CelMutableAst tree = CelMutableAst.fromCelAst(checked);
        CelNavigableMutableAst.fromAst(tree)
                .getRoot()
                .allNodes()
                .map(CelNavigableMutableExpr::expr)
                .filter(node ->
                        node.getKind() == Kind.CALL && DIVIDE.equals(node.call().function()))
                .filter(node -> checked.getType(node.id()).equals(Optional.of(SimpleType.DYN)))
                .forEach(node -> node.call().setFunction(QUOTIENT));
        return CelAbstractSyntaxTree.newParsedAst(tree.toParsedAst().getExpr(), checked.getSource());
    }

    private static Object quotient(Number dividend, Number divisor) {
        if (dividend instanceof Long a && divisor instanceof Long b && a % b == 0) {
            return Math.divideExact(a, b);
        }
        return dividend.doubleValue() / divisor.doubleValue();
    }
}
