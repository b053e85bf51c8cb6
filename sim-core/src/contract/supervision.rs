//! Lets a node that runs programs share values with its later processes, with other nodes and with the runner.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

#[cfg(feature = "serde")]
use crate::contract::context::SourceLocation;

/// The values that stand outside one simulated machine, so that no fault touches them. They last for one run.
///
/// Each value is identified by its type, and is created when it is first asked for. The engine never reads them.
///
/// ```
/// use std::cell::Cell;
/// use sim_core::internal::engine::Supervision;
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

/// The positions at which the nodes of a service have waited for a timer. All sleeps of a process share one timer of the
/// engine, so its runtime keeps this value [of the run](Supervision::of_run) to tell them apart.
///
/// ```
/// let (sites, here) = (sim_core::internal::engine::SleepSites::default(), std::panic::Location::caller());
/// sites.add(here, true);
/// sites.add(here, false);
/// assert_eq!(sites.all(), [(here, true)]);
/// ```
#[derive(Default, Debug)]
#[cfg(feature = "serde")]
pub struct SleepSites(RefCell<Vec<(SourceLocation, bool)>>);

#[cfg(feature = "serde")]
impl SleepSites {
    /// Records that a wait at `site` has begun, or has ended.
    pub fn add(&self, site: SourceLocation, has_ended: bool) {
        let mut sites = self.0.borrow_mut();
        match sites.iter_mut().find(|(known, _)| std::ptr::eq(*known, site)) {
            Some((_, any_has_ended)) => *any_has_ended |= has_ended,
            None => sites.push((site, has_ended)),
        }
    }

    /// Returns each position, and whether a wait there has ended. One in generic code can be listed more than once.
    #[must_use]
    pub fn all(&self) -> Vec<(SourceLocation, bool)> {
        self.0.borrow().clone()
    }
}
