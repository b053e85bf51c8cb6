//! The compiling runtime, wasmtime. A program runs on a stack of its own, as a future that is pending while a call waits.

mod cache;

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::{LazyLock, OnceLock};
use std::task::{Context, Poll, Waker};

use wasmtime::{
    Caller, Config, Engine, Error, FuncType, InstancePre, Linker, Memory, ResourceLimiter, Store,
    Val, ValType,
};

use super::{Instance, MOST_INSTRUCTIONS, MOST_STACK, Shared, Trap};
use crate::limits::Allocated;
use crate::wasi::{self, End, FUNCTIONS};

/// The functions that programs may import, with the engine of all programs; or why this machine has none.
static LINKER: LazyLock<Result<Linker<Host>, Error>> = LazyLock::new(|| {
    let mut config = Config::new();
    config.async_support(true).consume_fuel(true);
    // As in the interpreter, the bits of a NaN are the same on every machine.
    config.cranelift_nan_canonicalization(true);
    // The functions of the system run on the same stack.
    config.max_wasm_stack(MOST_STACK).async_stack_size(MOST_STACK + (1 << 20));
    // No message shows a backtrace, and its tables take time to compile.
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

/// A program, which is compiled when the first node runs it: to check a scenario does not take that time.
pub(crate) struct Code {
    bytes: Box<[u8]>,
    compiled: OnceLock<Result<InstancePre<Host>, String>>,
}

/// Everything that an instance reaches outside of its memory.
struct Host {
    system: Shared,
    allocated: Allocated,
    memory: Option<Memory>,
}

impl ResourceLimiter for Allocated {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Error> {
        Ok(self.grow_memory(current, desired, maximum).map_err(End::from)?)
    }

    fn table_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Error> {
        Ok(self.grow_table(current, desired, maximum).map_err(End::from)?)
    }
}

/// The whole life of a process.
struct Compiled(Pin<Box<dyn Future<Output = End>>>);

impl Code {
    pub(crate) fn new(bytes: &[u8]) -> Self {
        Self { bytes: bytes.into(), compiled: OnceLock::new() }
    }

    pub(super) fn instance(&self, system: Shared) -> Box<dyn Instance> {
        let compiled = self.compiled.get_or_init(|| self.compile()).clone();
        Box::new(Compiled(Box::pin(async move {
            match compiled {
                Ok(program) => run(program, system).await.map_or_else(ended, |()| End::Exited(0)),
                Err(why) => End::Failed(why),
            }
        })))
    }

    fn compile(&self) -> Result<InstancePre<Host>, String> {
        let refused = |error: &Error| {
            format!("it cannot be compiled here ({error:#}); set `config.runtime=interpreter`")
        };
        let linker = LINKER.as_ref().map_err(refused)?;
        let module = cache::load_or_compile(linker.engine(), &self.bytes);
        module.and_then(|module| linker.instantiate_pre(&module)).map_err(|error| refused(&error))
    }
}

impl Instance for Compiled {
    fn go_on(&mut self) -> Result<(), End> {
        // The simulation knows when a call may have a result, so nothing needs to wake the future.
        match self.0.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Pending => Ok(()),
            Poll::Ready(end) => Err(end),
        }
    }
}

async fn run(program: InstancePre<Host>, system: Shared) -> Result<(), Error> {
    let host = Host { system, allocated: Allocated::default(), memory: None };
    let mut store = Store::new(program.module().engine(), host);
    store.limiter(|host| &mut host.allocated);
    store.set_fuel(MOST_INSTRUCTIONS)?;
    let instance = program.instantiate_async(&mut store).await?;
    store.data_mut().memory = instance.get_memory(&mut store, "memory");
    instance.get_typed_func::<(), ()>(&mut store, "_start")?.call_async(&mut store, ()).await
}

async fn call(
    function: wasi::Function,
    mut caller: Caller<'_, Host>,
    given: &[Val],
    result: &mut [Val],
) -> Result<(), Error> {
    let memory = caller.data().memory.expect("it was there when it was read");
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
                    .answer(&mut memory)
                    .transpose()
                    .map_or(Poll::Pending, Poll::Ready)
            });
            let answer = answer.await?;
            caller.set_fuel(MOST_INSTRUCTIONS)?;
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
        _ => unreachable!("WASI has no other numbers"),
    }
}

fn ended(error: Error) -> End {
    use wasmtime::Trap as Code;
    End::from(match error.downcast_ref::<Code>() {
        Some(Code::UnreachableCodeReached) => Trap::Unreachable,
        Some(Code::MemoryOutOfBounds) => Trap::Memory,
        Some(Code::TableOutOfBounds | Code::IndirectCallToNull | Code::BadSignature) => Trap::Call,
        Some(Code::IntegerDivisionByZero) => Trap::DivisionByZero,
        Some(Code::IntegerOverflow | Code::BadConversionToInteger) => Trap::Overflow,
        Some(Code::StackOverflow) => Trap::Stack,
        Some(Code::OutOfFuel) => Trap::Fuel,
        _ => return error.downcast().unwrap_or_else(|error| End::Failed(format!("{error:#}"))),
    })
}
