import pg from 'pg'

/** Whether some bytes contain a text, as it is or in hexadecimal or Base64. */
export function containsText(bytes: Uint8Array | string, text: string): boolean {
  const base64 = [0, 1, 2].flatMap((skipped) =>
    (['base64', 'base64url'] as const).map((form) =>
      Buffer.from(text).subarray(skipped).toString(form).slice(0, -4),
    ),
  )
  const searched = Buffer.from(bytes)
  return [text, Buffer.from(text).toString('hex'), ...base64].some((form) => searched.includes(form))
}

/** The columns of a database that contain a text, as sorted `table.column` without their schemas. */
export async function columnsContaining(url: string, text: string): Promise<string[]> {
  await using scope = new AsyncDisposableStack()
  const client = scope.adopt(new pg.Client(url), (opened) => opened.end())
  await client.connect()
  const { rows: tables } = await client.query<{ name: string; qualified: string }>(
    'select relname as name, relid::regclass::text as qualified from pg_stat_user_tables',
  )
  const found = new Set<string>()
  for (const { name, qualified } of tables)
    for (const row of (await client.query<Record<string, unknown>>(`select * from ${qualified}`)).rows)
      for (const [column, value] of Object.entries(row))
        if (containsText(Buffer.isBuffer(value) ? value : JSON.stringify(value), text))
          found.add(`${name}.${column}`)
  return [...found].sort()
}
