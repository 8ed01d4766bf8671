import { existsSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { isLiteBusError } from '@litebus/core'
import { errorType, commandLine } from '@litebus/core/internal'
import { UsageError } from './usage-error.ts'

/** Imports the bus, or one of its options, from a module. `argument` says what has given the path. */
export async function loadExport(
  name: 'bus' | 'encryption' | 'storage' | 'transport',
  path: string,
  argument = `--${name}`,
): Promise<unknown> {
  const what = name === 'bus' ? 'the result of createBus' : 'the option of the bus'
  // A bus in the module then leaves the log of its storage and its transport on standard error.
  commandLine.isRunning = true
  const exports = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new UsageError(`expected ${argument} to be a module, found ${causeOf(error, path)}`)
  })) as Readonly<Record<string, unknown>>
  // Node detects only some names of a CommonJS module, but its default export is all of `module.exports`.
  const exported =
    exports[name] !== undefined ? exports[name] : (Object(await exports['default']) as typeof exports)[name]
  if (exported !== undefined) return exported
  throw new UsageError(
    `expected ${path} to export ${name}, found no such export: export ${what} under that name`,
  )
}

const built = 'pass the JavaScript file that your build produces'

/** What was found and what to do, by the code of Node's error. */
const causes: Readonly<Record<string, string>> = {
  ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX: `TypeScript that Node cannot run, such as an enum or a parameter property: ${built}`,
  ERR_INVALID_TYPESCRIPT_SYNTAX: `TypeScript that Node cannot parse: ${built}`,
  ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING: `TypeScript in node_modules: ${built}`,
  ERR_UNKNOWN_FILE_EXTENSION: `a type of file that this version of Node cannot run: ${built}`,
  ERR_UNSUPPORTED_DIR_IMPORT: `an import of a directory: ${built}`,
  ERR_PACKAGE_IMPORT_NOT_DEFINED: `a path alias that package.json does not define: ${built}`,
  ERR_INVALID_MODULE_SPECIFIER: `an import that Node cannot resolve, such as a path alias: ${built}`,
}

/** The text of an error could quote a secret, and so could the path. So this quotes only the errors of LiteBus and the names of imports. */
function causeOf(error: unknown, path: string): string {
  const type = errorType(error)
  if (isLiteBusError(error)) return `that it throws ${type}: ${error.message}`
  if (type === 'ERR_MODULE_NOT_FOUND' || type === 'MODULE_NOT_FOUND') {
    if (!existsSync(path)) return `no file at that path (${type}): correct it, or build the application first`
    const [, name] = /^Cannot find (?:package|module) '([^'\n]+)'/u.exec((error as Error).message) ?? []
    const kind = /^(?:[./\\]|[A-Za-z]:)/u.test(name ?? '')
      ? 'may lack its file extension'
      : 'is a path alias, or a package that is not installed'
    return `that Node cannot find its import${name === undefined ? '' : ` "${name}"`} (${type}), which ${kind}: ${built}`
  }
  const cause = causes[type]
  if (cause !== undefined) return cause.replace(':', ` (${type}):`)
  return type === 'SyntaxError' && /\.[cm]?tsx?$/u.test(path)
    ? `${type}, as for a decorator or a type that is imported without "type": ${built}`
    : `${type}: run it with node to see why`
}
