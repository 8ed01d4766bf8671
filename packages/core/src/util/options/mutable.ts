/** Removes `readonly` while an object is being built: assigning fields costs a third of spreading them. */
export type Mutable<T> = { -readonly [K in keyof T]: T[K] }
