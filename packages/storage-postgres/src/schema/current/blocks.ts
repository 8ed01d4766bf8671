/** A part of a PL/pgSQL function. */
interface Block {
  readonly name: string
  /** The SQL comment above the block. */
  readonly purpose: string
  /** The variables that no other block uses. */
  readonly variables?: readonly string[]
}

/** A labelled block. Unlike a function of its own, it costs no call, and passes no arrays. */
export function block({ name, purpose, variables = [] }: Block, statements: string): string {
  const declarations = variables.length === 0 ? [] : ['declare', ...variables.map((one) => `  ${one};`)]
  return [
    `-- ${purpose}`,
    `<<${name}>>`,
    ...declarations,
    'begin',
    `  ${indent(statements, '  ')}`,
    `end ${name};`,
  ].join('\n')
}

/**
 * A tag for SQL that starts on a new line. It removes the indentation of that line from all, and gives each value that
 * starts a line the indentation of its place, so that the installed function shows its structure.
 */
export function sql(texts: TemplateStringsArray, ...values: readonly string[]): string {
  const margin = /^\n */u.exec(texts[0] ?? '')?.[0] ?? '\n'
  return texts
    .map((given, index) => {
      const text = given.replaceAll(margin, '\n')
      return text + indent(values[index] ?? '', /\n( *)$/u.exec(text)?.[1] ?? '')
    })
    .join('')
    .trim()
}

/** Indents all lines but the first. A line break in a quoted name is part of that name. */
function indent(text: string, spaces: string): string {
  return text.replace(/--.*|'[^']*'|"[^"]*"|\n(?!\n)/gu, (match) => (match === '\n' ? match + spaces : match))
}
