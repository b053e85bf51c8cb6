//! Runs programs with the wasmi interpreter. A blocking system call suspends the program by raising a resumable trap.
//! The program is resumed once the call's result is available.

use std::fmt;
use std::sync::LazyLock;

use wasmi::errors::{HostError, LimiterError, MemoryError};
use wasmi::{
    Caller, Config, CustomFuelCosts, Engine, Error, FuncType, Linker, Memory, Module, OperatorCost,
    ResourceLimiter, ResumableCall, ResumableCallHostTrap, Store, TrapCode, Val, ValType,
};

use super::{Instance, MAX_INSTRUCTIONS, MAX_STACK, SharedWasiState, Trap};
use crate::maelstrom::limits::MemoryUsage;
use crate::maelstrom::wasi::{self, FUNCTIONS, Termination};

/// The wasmi engine. All programs use the same engine so that they can share a linker.
static ENGINE: LazyLock<Engine> = LazyLock::new(|| {
    let mut config = Config::default();
    // Fuel metering stops an infinite loop at the same instruction in every run.
    config.consume_fuel(true).operator_cost(costs());
    // Charge no fuel for translating functions. Translation is lazy and shared between runs, so charging for it would
    // make one run's behaviour depend on earlier runs.
    config.fuel_cost(CustomFuelCosts {
        bytes_copied_per_fuel: 64,
        fuel_per_bytes_translated: 0,
        fuel_per_bytes_validated: 0,
    });
    // Reject modules with a WebAssembly start function, which would run during instantiation and could not be
    // suspended.
    config.allow_start_fn(false);
    // Raise the recursion limit, because the default of 1,000 is too low for CPython and Go. A stack frame in compiled
    // code takes at least 16 bytes, so the new limit lets programs recurse at least as deeply as they can when
    // compiled.
    config.set_max_recursion_depth(MAX_STACK / 16).set_max_stack_height(8 * MAX_STACK);
    Engine::new(&config)
});

/// The maximum amount of fuel that a program may use without blocking. Each call, `if` branch or loop iteration costs
/// one unit, which works out at about 25 instructions per unit for CPython and Go. For scale, starting CPython and
/// importing asyncio uses a seventh of this amount.
const FUEL: u64 = MAX_INSTRUCTIONS / 25;

/// Returns a cost table in which common instructions use no fuel. On every loop iteration, wasmi charges for the whole
/// loop body, including `switch` cases that are skipped. With the default costs, CPython's main loop or a long Go
/// function would run out of fuel in a fraction of a second.
fn costs() -> OperatorCost {
    macro_rules! free {
        ($($name:ident)*) => { OperatorCost { $($name: 0,)* ..OperatorCost::default() } };
    }
    free! {
        if_ br br_if br_table call call_indirect select local_get local_set local_tee global_get global_set
        i32_const i32_load i32_load8_s i32_load8_u i32_load16_s i32_load16_u i32_store i32_store8 i32_store16
        i32_eqz i32_eq i32_ne i32_lt_s i32_lt_u i32_gt_s i32_gt_u i32_le_s i32_le_u i32_ge_s i32_ge_u
        i32_add i32_sub i32_mul i32_and i32_or i32_xor i32_shl i32_shr_s i32_shr_u i32_wrap_i64
        i64_const i64_load i64_load8_u i64_load16_u i64_load32_s i64_load32_u i64_store i64_store8 i64_store16 i64_store32
        i64_eqz i64_eq i64_ne i64_lt_s i64_lt_u i64_gt_s i64_gt_u i64_le_s i64_le_u i64_ge_s i64_ge_u
        i64_add i64_sub i64_mul i64_and i64_or i64_xor i64_shl i64_shr_s i64_shr_u i64_extend_i32_s i64_extend_i32_u
    }
}

/// The functions that programs may import.
static LINKER: LazyLock<Linker<HostState>> = LazyLock::new(|| {
    let mut linker = Linker::new(&ENGINE);
    for (name, arguments, function) in FUNCTIONS {
        let call = |caller: Caller<'_, HostState>, given: &[Val], result: &mut [Val]| {
            call(*function, caller, given, result)
        };
        linker
            .func_new(wasi::MODULE, name, signature(name, arguments), call)
            .expect("WASI function names are unique");
    }
    linker
});

/// A WebAssembly module that has been validated and can be run by the interpreter.
pub(crate) struct InterpretedModule(pub(crate) Module);

/// The simulator's state for one WebAssembly instance. The interpreter passes it to each WASI function.
struct HostState {
    system: SharedWasiState,
    allocated: MemoryUsage,
    memory: Option<Memory>,
    /// Set if the last system call or allocation terminated the program.
    end: Option<Termination>,
}

impl HostState {
    fn deny(&mut self, end: Termination) -> LimiterError {
        self.end = Some(end);
        LimiterError::ResourceLimiterDeniedAllocation
    }
}

impl ResourceLimiter for HostState {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, LimiterError> {
        let may_grow = self.allocated.grow_memory(current, desired, maximum);
        may_grow.map_err(|limit| self.deny(limit.into()))
    }

    fn table_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, LimiterError> {
        let may_grow = self.allocated.grow_table(current, desired, maximum);
        may_grow.map_err(|limit| self.deny(limit.into()))
    }

    /// Ends the program if the host runs out of memory. Letting the program see the failure would make the run
    /// nondeterministic.
    fn memory_grow_failed(&mut self, error: &MemoryError) -> Result<(), LimiterError> {
        let why = "the machine that runs `sim` has no memory left for it; try fewer --jobs";
        match error {
            MemoryError::OutOfSystemMemory => Err(self.deny(Termination::OverCapacity(why.into()))),
            _ => Ok(()),
        }
    }

    fn instances(&self) -> usize {
        1
    }

    // Allow any number of tables and memories. Only their total size is limited.
    fn tables(&self) -> usize {
        usize::MAX
    }

    fn memories(&self) -> usize {
        usize::MAX
    }
}

/// A WebAssembly instance that runs in the interpreter.
struct InterpretedInstance {
    module: Module,
    store: Store<HostState>,
    /// The blocked system call, or `None` if the program has not started.
    blocked_call: Option<ResumableCallHostTrap>,
}

impl InterpretedModule {
    pub(crate) fn new(bytes: &[u8]) -> Result<Self, Error> {
        Module::new(&ENGINE, bytes).map(Self)
    }

    pub(super) fn instance(&self, system: SharedWasiState) -> Box<dyn Instance> {
        let host = HostState { system, allocated: MemoryUsage::default(), memory: None, end: None };
        let mut store = Store::new(&ENGINE, host);
        store.limiter(|host| host);
        Box::new(InterpretedInstance { module: self.0.clone(), store, blocked_call: None })
    }
}

impl Instance for InterpretedInstance {
    fn resume(&mut self) -> Result<(), Termination> {
        let call = match self.blocked_call.take() {
            None => self.begin(),
            Some(call) => {
                let memory =
                    self.store.data().memory.expect("a blocked program has been instantiated");
                let (bytes, host) = memory.data_and_store_mut(&mut self.store);
                let answer = host.system.lock().retry_blocked_call(&mut wasi::Memory(bytes))?;
                let Some(answer) = answer else {
                    self.blocked_call = Some(call);
                    return Ok(());
                };
                let fuel = self.store.set_fuel(FUEL);
                fuel.and_then(|()| {
                    call.resume(&mut self.store, &[Val::I32(answer.into())], &mut [])
                })
            }
        };
        match (call, self.store.data_mut().end.take()) {
            (_, Some(end)) => Err(end),
            (Ok(ResumableCall::HostTrap(call)), None) => {
                self.blocked_call = Some(call);
                Ok(())
            }
            (Ok(ResumableCall::Finished), None) => Err(Termination::Exited(0)),
            (Ok(ResumableCall::OutOfFuel(_)), None) => Err(Trap::Fuel.into()),
            (Err(error), None) => Err(ended(&error)),
        }
    }
}

impl InterpretedInstance {
    fn begin(&mut self) -> Result<ResumableCall, Error> {
        let store = &mut self.store;
        store.set_fuel(FUEL)?;
        let instance = LINKER.instantiate_and_start(&mut *store, &self.module)?;
        store.data_mut().memory = instance.get_memory(&*store, "memory");
        let main = instance
            .get_func(&*store, "_start")
            .expect("the exports were checked when the module was loaded");
        main.call_resumable(store, &[], &mut [])
    }
}

/// Returns the type of a WASI function.
pub(crate) fn signature(name: &str, arguments: &str) -> FuncType {
    let number = |it| if it == 'I' { ValType::I64 } else { ValType::I32 };
    let arguments: Vec<ValType> = arguments.chars().map(number).collect();
    FuncType::new(arguments, wasi::returns(name).then_some(ValType::I32))
}

fn call(
    function: wasi::WasiFunction,
    mut caller: Caller<'_, HostState>,
    given: &[Val],
    result: &mut [Val],
) -> Result<(), Error> {
    let memory = caller.data().memory.expect("the exports were checked when the module was loaded");
    let given: Vec<u64> = given.iter().map(unsigned).collect();
    let (bytes, host) = memory.data_and_store_mut(&mut caller);
    match host.system.lock().call(function, &mut wasi::Memory(bytes), &given) {
        Ok(Some(answer)) => {
            result[0] = Val::I32(answer.into());
            return Ok(());
        }
        Ok(None) => {}
        Err(end) => host.end = Some(end),
    }
    Err(Error::host(HostInterrupt))
}

fn unsigned(value: &Val) -> u64 {
    match value {
        Val::I32(number) => number.cast_unsigned().into(),
        Val::I64(number) => number.cast_unsigned(),
        _ => unreachable!("WASI arguments are integers"),
    }
}

fn ended(error: &Error) -> Termination {
    Termination::from(match error.as_trap_code() {
        Some(TrapCode::UnreachableCodeReached) => Trap::Unreachable,
        Some(TrapCode::MemoryOutOfBounds) => Trap::Memory,
        Some(
            TrapCode::TableOutOfBounds | TrapCode::IndirectCallToNull | TrapCode::BadSignature,
        ) => Trap::Call,
        Some(TrapCode::IntegerDivisionByZero) => Trap::DivisionByZero,
        Some(TrapCode::IntegerOverflow | TrapCode::BadConversionToInteger) => Trap::Overflow,
        Some(TrapCode::StackOverflow) => Trap::Stack,
        Some(TrapCode::OutOfFuel) => Trap::Fuel,
        _ => return Termination::Failed(error.to_string()),
    })
}

/// The error that a WASI function raises to suspend or terminate the program.
#[derive(Debug)]
struct HostInterrupt;

impl HostError for HostInterrupt {}

impl fmt::Display for HostInterrupt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a system call is blocked or has ended the program")
    }
}
