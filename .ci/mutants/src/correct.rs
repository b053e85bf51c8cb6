//! Identifies the code that should not be mutated: coverage counters, logging, assertions, and branches that only run
//! when a deliberate bug (a flaw) is enabled.

use std::collections::BTreeMap;

use syn::visit::Visit;
use syn::{BinOp, Block, Expr, Pat, Stmt, UnOp};

/// The boolean variables and functions whose value is constant when no flaw is enabled.
pub type Constants = BTreeMap<String, bool>;

/// Evaluates a condition on the assumption that no flaw is enabled. Returns `None` if that is not enough to determine
/// its value.
pub fn constant(condition: &Expr, known: &Constants) -> Option<bool> {
    match condition {
        Expr::Paren(inner) => constant(&inner.expr, known),
        Expr::Unary(not) if matches!(not.op, UnOp::Not(_)) => {
            constant(&not.expr, known).map(|value| !value)
        }
        Expr::Binary(both) => match both.op {
            BinOp::And(_) | BinOp::Or(_) => {
                let decisive = matches!(both.op, BinOp::Or(_));
                match [&both.left, &both.right].map(|side| constant(side, known)) {
                    sides if sides.contains(&Some(decisive)) => Some(decisive),
                    [Some(_), Some(_)] => Some(!decisive),
                    _ => None,
                }
            }
            BinOp::Eq(_) if is_flaw(&both.left) => Some(false),
            BinOp::Ne(_) if is_flaw(&both.left) => Some(true),
            _ => None,
        },
        Expr::MethodCall(call) if is_flaw(&call.receiver) => Some(call.method == "is_none"),
        Expr::MethodCall(call) if call.args.iter().any(is_named_flaw) => Some(false),
        Expr::MethodCall(call) => known.get(&format!("{}()", call.method)).copied(),
        Expr::Call(call) if call.args.iter().any(is_named_flaw) => Some(false),
        Expr::Call(call) => known.get(&format!("{}()", last_name(&call.func)?)).copied(),
        Expr::Let(binding) if needs_flaw(&binding.pat) => Some(false),
        Expr::Macro(call) if call.mac.tokens.to_string().contains("Flaw ::") => Some(false),
        Expr::Path(path) => known.get(&path.path.get_ident()?.to_string()).copied(),
        _ => None,
    }
}

/// Whether a pattern can only match when a flaw is enabled.
pub fn needs_flaw(pattern: &Pat) -> bool {
    /// A syntax visitor that records whether the code mentions `Flaw`.
    struct FlawFinder(bool);
    impl Visit<'_> for FlawFinder {
        fn visit_ident(&mut self, name: &syn::Ident) {
            self.0 |= name == "Flaw";
        }
    }
    if let Pat::Or(any) = pattern {
        return any.cases.iter().all(needs_flaw);
    }
    let mut search = FlawFinder(false);
    search.visit_pat(pattern);
    search.0
}

/// Whether an expression does nothing but count coverage points, log, or assert.
pub fn only_observes(expression: &Expr) -> bool {
    match expression {
        Expr::MethodCall(call) => call.method == "reached",
        Expr::Macro(call) => is_log_or_assertion(&call.mac),
        Expr::Block(inner) => block_only_observes(&inner.block),
        Expr::If(choice) => {
            block_only_observes(&choice.then_branch)
                && choice.else_branch.as_ref().is_none_or(|(_, other)| only_observes(other))
        }
        Expr::Match(choice) => choice.arms.iter().all(|arm| only_observes(&arm.body)),
        Expr::ForLoop(each) => block_only_observes(&each.body),
        _ => false,
    }
}

fn block_only_observes(block: &Block) -> bool {
    block.stmts.iter().all(|statement| match statement {
        Stmt::Local(local) => local.init.as_ref().is_none_or(|init| init.diverge.is_none()),
        Stmt::Expr(expression, _) => only_observes(expression),
        Stmt::Macro(call) => is_log_or_assertion(&call.mac),
        Stmt::Item(_) => true,
    })
}

/// Whether a macro only logs or asserts, and so does not affect a node's behaviour.
pub fn is_log_or_assertion(call: &syn::Macro) -> bool {
    let first = call.path.segments[0].ident.to_string();
    first == "tracing" || first.contains("assert")
}

/// Returns whether the code that follows `statement` is unreachable unless a flaw is enabled.
pub fn ends_the_correct_path(statement: &Stmt, known: &Constants) -> bool {
    match statement {
        Stmt::Expr(Expr::If(choice), _) => {
            constant(&choice.cond, known) == Some(true)
                && matches!(choice.then_branch.stmts.last(), Some(Stmt::Expr(Expr::Return(_), _)))
        }
        Stmt::Local(local) => needs_flaw(&local.pat),
        _ => false,
    }
}

fn is_flaw(expression: &Expr) -> bool {
    last_name(expression).is_some_and(|name| name == "flaw")
}

fn is_named_flaw(expression: &Expr) -> bool {
    matches!(expression, Expr::Path(path) if path.path.segments.iter().any(|part| part.ident == "Flaw"))
}

fn last_name(expression: &Expr) -> Option<&syn::Ident> {
    match expression {
        Expr::Path(path) => path.path.segments.last().map(|part| &part.ident),
        Expr::Field(syn::ExprField { member: syn::Member::Named(name), .. }) => Some(name),
        _ => None,
    }
}
