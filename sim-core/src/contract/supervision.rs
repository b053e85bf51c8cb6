//! Lets a node that runs programs share values with its later processes, with other nodes and with the runner.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// The values that stand outside one simulated machine, so that no fault touches them. They last for one run.
///
/// Each value is identified by its type, and is created when it is first asked for. The engine never reads them.
///
/// ```
/// use std::cell::Cell;
/// use sim_core::engine::Supervision;
///
/// let supervision = Supervision::default();
/// supervision.of_machine::<Cell<u32>>().set(1);
/// assert_eq!(supervision.of_machine::<Cell<u32>>().get(), 1);
/// assert_eq!(supervision.of_run::<Cell<u32>>().get(), 0);
/// ```
#[derive(Clone, Default, Debug)]
pub struct Supervision {
    machine: Values,
    run: Values,
}

#[derive(Clone, Default, Debug)]
struct Values(Rc<RefCell<Vec<Rc<dyn Any>>>>);

impl Supervision {
    /// Returns the value of this type that belongs to the machine.
    #[must_use]
    pub fn of_machine<T: Any + Default>(&self) -> Rc<T> {
        self.machine.get()
    }

    /// Returns the value of this type that all machines of the run share.
    #[must_use]
    pub fn of_run<T: Any + Default>(&self) -> Rc<T> {
        self.run.get()
    }

    /// Creates the supervision of another machine in the same run.
    pub(crate) fn sibling(&self) -> Self {
        Self { machine: Values::default(), run: self.run.clone() }
    }
}

impl Values {
    fn get<T: Any + Default>(&self) -> Rc<T> {
        let known = self.0.borrow().iter().find_map(|value| Rc::clone(value).downcast().ok());
        known.unwrap_or_else(|| {
            let value = Rc::new(T::default());
            self.0.borrow_mut().push(Rc::<T>::clone(&value));
            value
        })
    }
}
