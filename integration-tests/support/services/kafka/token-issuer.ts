import { setTimeout } from 'node:timers/promises'

/** A token as Confluent's client takes it. KafkaJS reads only its value. */
interface Token {
  readonly value: string
  readonly principal: string
  /** The time of its expiry, in milliseconds since the epoch. */
  readonly lifetime: number
}

/** An identity provider for Kafka's default validator, which accepts unsigned tokens. */
export interface TokenIssuer {
  /** The `sasl` option of both clients. */
  readonly sasl: { readonly mechanism: 'oauthbearer'; readonly oauthBearerProvider: () => Promise<Token> }
  /** The latest expiry of the tokens so far. */
  readonly validUntilMs: number
  /** The number of requests that are held back. */
  readonly held: number
  /** Fails every request, until the returned function is called. */
  fail(): () => void
  /** Holds back every new request, until the returned function is called. */
  hold(): () => void
  /** Answers the requests that are held back. */
  answerHeld(): void
}

/** The settings of a node whose second listener takes tokens, and ends a session when its token expires. */
export const tokenListener = {
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'listener.name.proxied.oauthbearer.sasl.jaas.config':
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
  'connections.max.reauth.ms': '3600000',
}

/** As over a network, the answer comes after the client has begun its first request. */
const latencyMs = 20

export function createTokenIssuer(principal: string, lifetimeMs: number): TokenIssuer {
  const held: (() => void)[] = []
  let state: 'up' | 'failing' | 'holding' = 'up'
  let validUntilMs = 0
  const enter = (next: typeof state) => {
    state = next
    return () => void (state = 'up')
  }
  const oauthBearerProvider = async (): Promise<Token> => {
    await setTimeout(latencyMs)
    if (state === 'failing') throw new Error('the identity provider is down')
    if (state === 'holding') await new Promise<void>((resolve) => held.push(resolve))
    validUntilMs = Date.now() + lifetimeMs
    const parts = [{ alg: 'none' }, { sub: principal, exp: validUntilMs / 1000 }]
    const value = parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('')
    return { value, principal, lifetime: validUntilMs }
  }
  return {
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
    get validUntilMs() {
      return validUntilMs
    },
    get held() {
      return held.length
    },
    fail: () => enter('failing'),
    hold: () => enter('holding'),
    answerHeld() {
      for (const answer of held.splice(0)) answer()
    },
  }
}
