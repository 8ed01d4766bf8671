import { failureCode } from './failure.ts'

/** The `code` of an error, or the empty text. */
export function codeOf(value: unknown): string {
  const code =
    typeof value === 'object' && value !== null ? (value as { readonly code?: unknown }).code : undefined
  return typeof code === 'string' ? code : ''
}

/** Codes like `SMTP_550` come from source code, and say more than the class. */
export function ownCode(error: object): string | undefined {
  const code = codeOf(error)
  return /^[A-Z][A-Z0-9_]{1,39}$/u.test(code) ? code : undefined
}

/** The name of the class comes from source code; the `name` property could come from anywhere. */
export function className(error: object): string {
  // Read from the prototype: a thrown parsed payload may have its own `constructor` field.
  const { constructor } = (Object.getPrototypeOf(error) ?? {}) as {
    readonly constructor?: { readonly name?: unknown }
  }
  return typeof constructor?.name === 'string' && constructor.name !== ''
    ? failureCode(constructor.name)
    : 'ERROR'
}
