import { RegExpParser, visitRegExpAST } from '@eslint-community/regexpp'

const flagNames: Record<string, string> = { d: 'hasIndices', s: 'dotAll', u: 'unicode', v: 'unicodeSets', y: 'sticky' }

/** The features that a regular expression uses, by their paths in MDN's data. */
export function patternFeatures(source: string, flags: string): string[] {
  const used = [...flags].map((f) => `javascript.builtins.RegExp.${flagNames[f]}`)
  const use = (name: string) => { used.push(`javascript.regular_expressions.${name}`) }
  const mode = { unicode: flags.includes('u'), unicodeSets: flags.includes('v') }
  visitRegExpAST(new RegExpParser().parsePattern(source, 0, source.length, mode), {
    onAssertionEnter: (n) => { if (n.kind === 'lookbehind') use('lookbehind_assertion') },
    onCapturingGroupEnter: (n) => { if (n.name) use('named_capturing_group') },
    onCharacterSetEnter: (n) => { if (n.kind === 'property') use('unicode_character_class_escape') },
    onModifiersEnter: () => use('modifier'),
  })
  return used
}
