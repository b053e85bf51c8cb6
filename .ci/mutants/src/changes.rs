//! Finds the possible mutations of a function, and generates source edits that allow each mutation to be enabled at run
//! time.

use std::collections::BTreeSet;
use std::ops::Range;

use proc_macro2::{TokenStream, TokenTree};
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{BinOp, Block, Expr, Pat, Stmt, UnOp};

use crate::correct::{self, Constants};

/// The source text that is inserted to test whether a mutation is enabled. `#` is a placeholder for the mutation's
/// number.
const ON: &str = "crate::mutant::on(#)";

/// One mutation of the source code.
pub struct Mutation {
    pub line: usize,
    /// A description of the affected code and how it is changed.
    pub description: String,
}

/// A text replacement in the source code. A mutation may need several edits, and `change` is the index of the mutation
/// that this edit belongs to.
pub struct SourceEdit {
    pub bytes: Range<usize>,
    pub text: String,
    pub change: usize,
}

/// A visitor that collects the mutations of one function.
pub struct MutationFinder<'a> {
    source: &'a str,
    constants: Constants,
    pub changes: Vec<Mutation>,
    /// The edits, in source order.
    pub edits: Vec<SourceEdit>,
    /// The names of the functions that this function may call when no deliberate bug (flaw) is enabled.
    pub mentions: BTreeSet<String>,
}

impl<'a> MutationFinder<'a> {
    pub fn of(body: &Block, source: &'a str, constants: &Constants) -> Self {
        let mut found = Self {
            source,
            constants: constants.clone(),
            changes: Vec::new(),
            edits: Vec::new(),
            mentions: BTreeSet::new(),
        };
        found.visit_block(body);
        found
    }

    fn add(&mut self, code: &impl Spanned, becomes: &str) -> usize {
        let span = code.span();
        let text: Vec<&str> = self.source[span.byte_range()].split_whitespace().collect();
        let text = text.join(" ").replace(" .", ".");
        let text = match text.char_indices().nth(100) {
            Some((end, _)) => format!("{}…", &text[..end]),
            None => text,
        };
        self.changes
            .push(Mutation { line: span.start().line, description: format!("`{text}` {becomes}") });
        self.changes.len() - 1
    }

    fn replace(&mut self, change: usize, bytes: Range<usize>, text: &str) {
        self.edits.push(SourceEdit { bytes, text: text.to_owned(), change });
    }

    /// Adds edits that insert a prefix before `code` and a suffix after it. Calls `inside` to add any mutations within
    /// `code`.
    fn wrap(
        &mut self,
        change: usize,
        code: &impl Spanned,
        [before, after]: [&str; 2],
        inside: impl FnOnce(&mut Self),
    ) {
        let Range { start, end } = code.span().byte_range();
        self.replace(change, start..start, before);
        inside(self);
        self.replace(change, end..end, after);
    }

    fn constant(&self, expression: &Expr) -> Option<bool> {
        correct::constant(expression, &self.constants)
    }

    /// Adds a mutation that negates a condition. In a `let` chain, each boolean operand is negated separately.
    fn condition(&mut self, condition: &Expr) {
        match condition {
            _ if self.constant(condition).is_some() => {}
            Expr::Let(binding) => self.visit_expr(&binding.expr),
            Expr::Binary(both) if binds(condition) => {
                self.condition(&both.left);
                self.condition(&both.right);
            }
            // Do not negate a call to `buggify`, which randomly selects an unusual but valid code path. Both branches
            // are correct, so the mutation would not introduce a bug.
            Expr::MethodCall(call) if call.method == "buggify" => {}
            _ => {
                let change = self.add(condition, "negated");
                let around = [&format!("({ON} ^ ("), "))"];
                self.wrap(change, condition, around, |this| this.parts(condition));
            }
        }
    }

    /// Adds every possible mutation of an expression, except for negating the expression as a whole.
    fn parts(&mut self, expression: &Expr) {
        match expression {
            Expr::Binary(both) => self.operator(both),
            Expr::MethodCall(call) if call.method == "min" || call.method == "max" => {
                self.extreme(call);
            }
            Expr::If(choice) => {
                let taken = self.constant(&choice.cond);
                self.condition(&choice.cond);
                if taken != Some(false) {
                    self.visit_block(&choice.then_branch);
                }
                if let Some((_, other)) =
                    choice.else_branch.as_ref().filter(|_| taken != Some(true))
                {
                    self.visit_expr(other);
                }
            }
            Expr::While(repeat) => {
                self.condition(&repeat.cond);
                self.visit_block(&repeat.body);
            }
            _ => visit::visit_expr(self, expression),
        }
    }

    fn operator(&mut self, both: &syn::ExprBinary) {
        let has_constant =
            self.constant(&both.left).or_else(|| self.constant(&both.right)).is_some();
        let compare = |side, or_equal| {
            let call =
                format!("crate::mutant::compare(#, std::cmp::Ordering::{side}, {or_equal}, &(");
            [call, "), &(".to_owned(), "))".to_owned()]
        };
        let (becomes, [before, between, after]) = match both.op {
            BinOp::And(_) if !has_constant => (
                "with || for &&",
                ["(if (".to_owned(), format!(") != {ON} {{"), format!("}} else {{ {ON} }})")],
            ),
            BinOp::Or(_) if !has_constant => (
                "with && for ||",
                ["(if (".to_owned(), format!(") == {ON} {{"), format!("}} else {{ !{ON} }})")],
            ),
            BinOp::Lt(_) => ("with <= for <", compare("Less", false)),
            BinOp::Le(_) => ("with < for <=", compare("Less", true)),
            BinOp::Gt(_) => ("with >= for >", compare("Greater", false)),
            BinOp::Ge(_) => ("with > for >=", compare("Greater", true)),
            BinOp::Add(_) | BinOp::Sub(_)
                if &self.source[both.right.span().byte_range()] == "1" =>
            {
                self.visit_expr(&both.left);
                let change = self.add(both, "with 0 for 1");
                let one = format!("(if {ON} {{ 0 }} else {{ 1 }})");
                return self.replace(change, both.right.span().byte_range(), &one);
            }
            // Skip the negation mutation for these operands, because the `!` in `bits & !mask` is bitwise rather than
            // boolean.
            BinOp::BitAnd(_) | BinOp::BitAndAssign(_) => {
                self.parts(&both.left);
                return self.parts(&both.right);
            }
            _ => return visit::visit_expr_binary(self, both),
        };
        let change = self.add(both, becomes);
        self.wrap(change, both, [&before, &after], |this| {
            this.visit_expr(&both.left);
            this.replace(change, both.op.span().byte_range(), &between);
            this.visit_expr(&both.right);
        });
    }

    fn extreme(&mut self, call: &syn::ExprMethodCall) {
        let greater = call.method == "max";
        let change = self.add(call, if greater { "with min for max" } else { "with max for min" });
        let function = if call.args.is_empty() { "extreme_of" } else { "extreme" };
        let before = format!("crate::mutant::{function}(#, {greater}, ");
        self.wrap(change, call, [&before, ""], |this| {
            this.visit_expr(&call.receiver);
            let name = call.dot_token.span.byte_range().start;
            this.replace(change, name..call.paren_token.span.open().byte_range().end, ", ");
            call.args.iter().for_each(|argument| this.visit_expr(argument));
        });
    }

    /// Returns whether a statement is a call or assignment that a mutation can skip without causing a borrow checker
    /// error.
    fn can_be_skipped(&self, statement: &Expr) -> bool {
        let text = |code: &Expr| &self.source[code.span().byte_range()];
        match statement {
            Expr::Call(call) => text(&call.func) != "drop",
            Expr::Assign(new) if matches!(*new.left, Expr::Path(_)) => {
                !self.source.contains(&format!("{}.into_", text(&new.left)))
            }
            Expr::MethodCall(_) | Expr::Assign(_) | Expr::Binary(_) => true,
            _ => false,
        }
    }

    fn mention_all(&mut self, tokens: TokenStream) {
        for token in tokens {
            match token {
                TokenTree::Ident(name) => drop(self.mentions.insert(name.to_string())),
                TokenTree::Group(group) => self.mention_all(group.stream()),
                TokenTree::Punct(_) | TokenTree::Literal(_) => {}
            }
        }
    }
}

impl Visit<'_> for MutationFinder<'_> {
    fn visit_block(&mut self, block: &Block) {
        for statement in &block.stmts {
            self.visit_stmt(statement);
            if correct::ends_the_correct_path(statement, &self.constants) {
                break;
            }
        }
    }

    fn visit_stmt(&mut self, statement: &Stmt) {
        match statement {
            Stmt::Expr(effect, Some(_))
                if self.can_be_skipped(effect) && !correct::only_observes(effect) =>
            {
                let change = self.add(effect, "left out");
                let around = [&format!("if !{ON} {{ "), " }"];
                self.wrap(change, statement, around, |this| this.parts(effect));
            }
            Stmt::Local(local) => {
                visit::visit_local(self, local);
                if let (Pat::Ident(name), Some(init)) = (&local.pat, &local.init) {
                    match self.constant(&init.expr) {
                        Some(value) => self.constants.insert(name.ident.to_string(), value),
                        None => self.constants.remove(&name.ident.to_string()),
                    };
                }
            }
            Stmt::Item(_) => {}
            _ => visit::visit_stmt(self, statement),
        }
    }

    fn visit_expr(&mut self, expression: &Expr) {
        match expression {
            _ if self.constant(expression).is_some() || correct::only_observes(expression) => {}
            Expr::Binary(syn::ExprBinary { op: BinOp::Eq(_) | BinOp::Ne(_), .. })
            | Expr::Unary(syn::ExprUnary { op: UnOp::Not(_), .. }) => self.condition(expression),
            _ => self.parts(expression),
        }
    }

    fn visit_arm(&mut self, arm: &syn::Arm) {
        let guard = arm.guard.as_ref().map(|(_, guard)| &**guard);
        if correct::needs_flaw(&arm.pat)
            || guard.and_then(|guard| self.constant(guard)) == Some(false)
        {
            return;
        }
        if let Some(guard) = guard {
            self.condition(guard);
        }
        self.visit_expr(&arm.body);
    }

    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        self.mentions.insert(call.method.to_string());
        visit::visit_expr_method_call(self, call);
    }

    fn visit_expr_path(&mut self, path: &syn::ExprPath) {
        self.mentions.extend(path.path.segments.last().map(|part| part.ident.to_string()));
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        if !correct::is_log_or_assertion(call) {
            self.mention_all(call.tokens.clone());
        }
    }

    // Do not mutate types. An array length must be a constant expression, so it cannot test at run time whether a
    // mutation is enabled.
    fn visit_type(&mut self, _: &syn::Type) {}

    fn visit_expr_repeat(&mut self, array: &syn::ExprRepeat) {
        self.visit_expr(&array.expr);
    }
}

fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Let(_) => true,
        Expr::Binary(both) => binds(&both.left) || binds(&both.right),
        _ => false,
    }
}
