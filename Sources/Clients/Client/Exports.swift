// Users of the library product find the timer in this module.
@_exported public import enum OS.TaskTimer
