import { wireHeaders } from '@litebus/core'
import { groupRule, hopHeaders, optional, type DefaultedRule } from '@litebus/core/adapter'
import { isListedHeader } from '@litebus/core/internal'

/** Selects the headers copied to a dead letter. Hop headers, contract and message id are always copied. */
export interface DeadLetterHeaders {
  /**
   * Allowlist, case-insensitive. Also applies to key, tenant, correlation and trace headers.
   * @defaultValue all but those whose names say that they carry a credential
   */
  readonly only?: readonly string[]
  /**
   * Denylist, case-insensitive. Listing `litebus-ordering-key` also withholds the key from the broker, so a redriven
   * message loses its ordering.
   * @defaultValue none
   */
  readonly without?: readonly string[]
}

/** Whether a header is copied to a dead letter. */
export type HeaderRule = (name: string) => boolean

/** Headers required to reprocess the message or diagnose its failure. */
const always: ReadonlySet<string> = new Set<string>([
  ...Object.values(hopHeaders),
  wireHeaders.messageId,
  wireHeaders.contractName,
  wireHeaders.contractVersion,
  wireHeaders.contentEncoding,
])

/** Builds the header rule from the options. */
export function headerRuleOf({ only, without = [] }: DeadLetterHeaders = {}): HeaderRule {
  const named = only === undefined ? undefined : lowerCase(only)
  const excluded = lowerCase(without)
  return (name) => {
    const lower = name.toLowerCase()
    if (always.has(lower)) return true
    if (excluded.has(lower)) return false
    return named === undefined ? isListedHeader(name) || !isSecretHeader(name) : named.has(lower)
  }
}

/** The default rule: all headers except credentials. */
export const defaultHeaderRule: HeaderRule = headerRuleOf()

const namesRule = optional.checked(
  optional.kind('list?', undefined),
  (checks, option, names: readonly unknown[]) => {
    for (const name of names) {
      checks.that(
        typeof name === 'string' && name !== '',
        `expected ${option} to be names of headers, found ${name === '' ? 'an empty one' : typeof name}`,
      )
    }
  },
)

/** The rule of a `deadLetterHeaders` option. */
export const deadLetterHeadersRule: DefaultedRule = groupRule<DeadLetterHeaders>(
  { only: namesRule, without: namesRule },
  {},
)

function lowerCase(names: readonly string[]): ReadonlySet<string> {
  return new Set(names.map((name) => name.toLowerCase()))
}

/** Substrings that mark a credential anywhere in a header name. */
const anywhere =
  /cookie|jwt|bearer|saml|passw|passphrase|passcode|passkey|pwd|credential|secret|session|signature|connection-?string/
/** These mark a credential only as whole words; inside longer words they mean something else. */
const words: ReadonlySet<string> = new Set([
  'dsn',
  'otp',
  'totp',
  'pin',
  'sas',
  'sig',
  'hmac',
  'cred',
  'creds',
])
/** Harmless words that begin with `auth`. */
const authors = /^author(?:s|ed|ing|ship|ity|ities)?$/
/** Words before `key` that mark an identifier or sort key. Any other key counts as a credential. */
const harmlessKeys: ReadonlySet<string> = new Set(
  (
    'ordering order idempotency idempotent partition partitioning routing message dedup deduplication group grouping ' +
    'sort primary foreign unique business natural surrogate aggregate entity event record row document item object ' +
    'cache lookup shard sharding hash range correlation translation template public'
  ).split(' '),
)
/** Keys that are written as one word: `apikey`, but not `monkey`. */
const joinedKey =
  /(?:api|access|private|subscription|functions?|encryption|decryption|signing|master|account|host|shared|storage|client|consumer|app|service|admin|license)keys?$/
/** Words next to `token` that mark a cursor or a token count, not a credential. */
const harmlessTokens: ReadonlySet<string> = new Set(
  'page next continuation pagination resume count type limit usage used max total input output prompt completion'.split(
    ' ',
  ),
)

/**
 * Whether a header name suggests a credential, in any spelling: `Ocp-Apim-Subscription-Key`, `x-functions-key`,
 * `accessToken`. Doubtful names count as credentials, since dead letters are kept longer and read by more people than
 * source messages.
 */
export function isSecretHeader(name: string): boolean {
  const parts = wordsOf(name)
  const joined = parts.join('-')
  // Not a credential: on Service Bus this header is part of the reply address.
  if (joined === 'reply-to-session-id') return false
  return anywhere.test(joined) || parts.some((_, index) => isSecretWord(parts, index))
}

function isSecretWord(parts: readonly string[], index: number): boolean {
  const [before = '', word = '', after = ''] = [parts[index - 1], parts[index], parts[index + 1]]
  if (words.has(word) || joinedKey.test(word)) return true
  if (word === 'key' || word === 'keys') return !harmlessKeys.has(before)
  if (word === 'tokens' && parts.length === 1) return false
  if (/tokens?$/.test(word)) return !harmlessTokens.has(before) && !harmlessTokens.has(after)
  return word.includes('auth') && !authors.test(word)
}

/** Words in lower case, by separators and by camel case. */
function wordsOf(name: string): readonly string[] {
  return name
    .replaceAll(/([a-z\d])([A-Z])/g, '$1-$2')
    .replaceAll(/([A-Z])([A-Z][a-z])/g, '$1-$2')
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter((word) => word !== '')
}
