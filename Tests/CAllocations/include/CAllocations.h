/// How often the calling thread has allocated memory.
long gantry_allocations(void);
