/** Runs one or more statements on a connection of their own, and returns the driver's result. */
export async function queryMysql<T = Record<string, unknown>[]>(
  url: string,
  sql: string,
  values?: unknown[],
): Promise<T> {
  // Most test files never use MySQL, and Jest loads modules anew for every file.
  const { createConnection } = await import('mysql2/promise')
  const connection = await createConnection({ uri: url, multipleStatements: true, connectTimeout: 30_000 })
  try {
    return (await connection.query(sql, values))[0] as T
  } finally {
    await connection.end().catch(() => undefined)
  }
}
