import { open } from 'node:fs/promises'
import { UsageError } from '../usage-error.ts'

const maxBytes = 16 * 1024 * 1024

/** Parses a file or pipe of JSON or YAML. Errors never quote its content, since a wrong file may hold secrets. */
export async function readData(path: string): Promise<unknown> {
  const text = decode(await readBytes(path))
  try {
    return JSON.parse(text)
  } catch {
    const { parse, YAMLError } = await import('yaml')
    try {
      return parse(text, { logLevel: 'error', merge: true })
    } catch (error) {
      const line = error instanceof YAMLError ? error.linePos?.[0].line : undefined
      throw new UsageError(
        `expected JSON or YAML, found ${line === undefined ? 'unresolved or excessive aliases' : `a syntax error in line ${String(line)}`}`,
      )
    }
  }
}

async function readBytes(path: string): Promise<Buffer> {
  let bytes: Buffer
  try {
    const file = await open(path)
    bytes = Buffer.concat((await file.createReadStream({ end: maxBytes }).toArray()) as Buffer[])
  } catch (error) {
    throw new UsageError(`expected a readable file, found ${String((error as NodeJS.ErrnoException).code)}`)
  }
  if (bytes.length > maxBytes) throw new UsageError('expected at most 16 MiB, found a larger file')
  return bytes
}

/** Windows PowerShell redirects output as UTF-16. The decoder drops the byte order mark. */
function decode(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8'
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    throw new UsageError('expected text in UTF-8 or UTF-16, found another encoding')
  }
}
