export function hasSqlState(error: unknown, state: string): boolean {
  const { code, cause } = Object(error) as { code?: unknown; cause?: unknown }
  return code === state || String(error).includes(state) || (cause !== undefined && hasSqlState(cause, state))
}

/** MySQL and the memory storage say so in their texts. */
export function isDeadlock(error: unknown): boolean {
  return hasSqlState(error, '40P01') || /deadlock/iu.test(String(error))
}
