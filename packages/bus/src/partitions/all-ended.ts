/** Like `Promise.all`, but a failure in one store does not leave the work in the others running unobserved. */
export async function allEnded<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work)
  return Promise.all(work)
}
