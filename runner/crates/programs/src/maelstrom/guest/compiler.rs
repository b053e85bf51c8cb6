//! Runs WebAssembly programs by compiling them with Wasmtime. Each program runs as a future with its own stack. The
//! future returns `Pending` while the program is blocked in a system call.

mod cache;

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::{LazyLock, OnceLock};
use std::task::{Context, Poll, Waker};

use wasmtime::{
    Caller, Config, Engine, Error, FuncType, InstancePre, Linker, Memory, ResourceLimiter, Store,
    Val, ValType,
};

use super::{Instance, MAX_INSTRUCTIONS, MAX_STACK, SharedWasiState, Trap};
use crate::maelstrom::limits::MemoryUsage;
use crate::maelstrom::wasi::{self, FUNCTIONS, Termination};

/// The linker and engine that all programs share, or an error if Wasmtime does not support this machine.
static LINKER: LazyLock<Result<Linker<HostState>, Error>> = LazyLock::new(|| {
    let mut config = Config::new();
    config.async_support(true).consume_fuel(true);
    // Canonicalise NaNs, so that they have the same bit pattern on every machine and the same pattern as in the
    // interpreter.
    config.cranelift_nan_canonicalization(true);
    // Leave extra room for the WASI functions, which run on the same stack.
    config.max_wasm_stack(MAX_STACK).async_stack_size(MAX_STACK + (1 << 20));
    // Disable backtraces. They are never shown, and generating the tables that they need slows down compilation.
    config.wasm_backtrace(false).generate_address_map(false);
    let engine = Engine::new(&config)?;
    let mut linker = Linker::new(&engine);
    for (name, arguments, function) in FUNCTIONS {
        let number = |it| if it == 'I' { ValType::I64 } else { ValType::I32 };
        let result = wasi::returns(name).then_some(ValType::I32);
        let signature = FuncType::new(&engine, arguments.chars().map(number), result);
        linker.func_new_async(wasi::MODULE, name, signature, |caller, given, result| {
            Box::new(call(*function, caller, given, result))
        })?;
    }
    Ok(linker)
});

/// A module that is compiled lazily when a node first runs it, so that validating a scenario stays fast.
pub(crate) struct CompiledModule {
    bytes: Box<[u8]>,
    compiled: OnceLock<Result<InstancePre<HostState>, String>>,
}

/// The simulator's state for one WebAssembly instance. Wasmtime passes it to each WASI function.
struct HostState {
    system: SharedWasiState,
    allocated: MemoryUsage,
    memory: Option<Memory>,
}

impl ResourceLimiter for MemoryUsage {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Error> {
        Ok(self.grow_memory(current, desired, maximum).map_err(Termination::from)?)
    }

    fn table_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Error> {
        Ok(self.grow_table(current, desired, maximum).map_err(Termination::from)?)
    }
}

/// A future that runs the program from start to exit.
struct CompiledInstance(Pin<Box<dyn Future<Output = Termination>>>);

impl CompiledModule {
    pub(crate) fn new(bytes: &[u8]) -> Self {
        Self { bytes: bytes.into(), compiled: OnceLock::new() }
    }

    pub(super) fn instance(&self, system: SharedWasiState) -> Box<dyn Instance> {
        let compiled = self.compiled.get_or_init(|| self.compile()).clone();
        Box::new(CompiledInstance(Box::pin(async move {
            match compiled {
                Ok(program) => {
                    run(program, system).await.map_or_else(ended, |()| Termination::Exited(0))
                }
                Err(why) => Termination::Unsupported(why),
            }
        })))
    }

    fn compile(&self) -> Result<InstancePre<HostState>, String> {
        let refused = |error: &Error| {
            format!("it cannot be compiled here ({error:#}); set `config.runtime=interpreter`")
        };
        let linker = LINKER.as_ref().map_err(refused)?;
        let module = cache::load_or_compile(linker.engine(), &self.bytes);
        module.and_then(|module| linker.instantiate_pre(&module)).map_err(|error| refused(&error))
    }
}

impl Instance for CompiledInstance {
    fn resume(&mut self) -> Result<(), Termination> {
        // A no-op waker is enough, because the simulator polls the future again whenever the blocked system call might
        // be able to complete.
        match self.0.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Pending => Ok(()),
            Poll::Ready(end) => Err(end),
        }
    }
}

async fn run(program: InstancePre<HostState>, system: SharedWasiState) -> Result<(), Error> {
    let host = HostState { system, allocated: MemoryUsage::default(), memory: None };
    let mut store = Store::new(program.module().engine(), host);
    store.limiter(|host| &mut host.allocated);
    store.set_fuel(MAX_INSTRUCTIONS)?;
    let instance = program.instantiate_async(&mut store).await?;
    store.data_mut().memory = instance.get_memory(&mut store, "memory");
    instance.get_typed_func::<(), ()>(&mut store, "_start")?.call_async(&mut store, ()).await
}

async fn call(
    function: wasi::WasiFunction,
    mut caller: Caller<'_, HostState>,
    given: &[Val],
    result: &mut [Val],
) -> Result<(), Error> {
    let memory = caller.data().memory.expect("the exports were checked when the module was loaded");
    let given: Vec<u64> = given.iter().map(unsigned).collect();
    let (bytes, host) = memory.data_and_store_mut(&mut caller);
    let mut memory = wasi::Memory(bytes);
    let at_once = host.system.lock().call(function, &mut memory, &given)?;
    let answer = match at_once {
        Some(answer) => answer,
        None => {
            let answer = poll_fn(|_| {
                host.system
                    .lock()
                    .retry_blocked_call(&mut memory)
                    .transpose()
                    .map_or(Poll::Pending, Poll::Ready)
            });
            let answer = answer.await?;
            caller.set_fuel(MAX_INSTRUCTIONS)?;
            answer
        }
    };
    result[0] = Val::I32(answer.into());
    Ok(())
}

fn unsigned(value: &Val) -> u64 {
    match value {
        Val::I32(number) => number.cast_unsigned().into(),
        Val::I64(number) => number.cast_unsigned(),
        _ => unreachable!("WASI arguments are integers"),
    }
}

fn ended(error: Error) -> Termination {
    use wasmtime::Trap as TrapCode;
    Termination::from(match error.downcast_ref::<TrapCode>() {
        Some(TrapCode::UnreachableCodeReached) => Trap::Unreachable,
        Some(TrapCode::MemoryOutOfBounds) => Trap::Memory,
        Some(
            TrapCode::TableOutOfBounds | TrapCode::IndirectCallToNull | TrapCode::BadSignature,
        ) => Trap::Call,
        Some(TrapCode::IntegerDivisionByZero) => Trap::DivisionByZero,
        Some(TrapCode::IntegerOverflow | TrapCode::BadConversionToInteger) => Trap::Overflow,
        Some(TrapCode::StackOverflow) => Trap::Stack,
        Some(TrapCode::OutOfFuel) => Trap::Fuel,
        _ => {
            return error
                .downcast()
                .unwrap_or_else(|error| Termination::Failed(format!("{error:#}")));
        }
    })
}
