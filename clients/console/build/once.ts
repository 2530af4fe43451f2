import { fileURLToPath } from 'node:url'
import type { DirectiveTransform } from '@vue/compiler-dom'
import { createCallExpression, createSimpleExpression, DOMDirectiveTransforms, ElementTypes } from '@vue/compiler-dom'

const path = fileURLToPath(new URL('../src/ui/once.ts', import.meta.url))

/**
 * Compiles `v-on` as Vue does, but wraps each button's `@click` and each form's `@submit` in `once`, and each handler
 * of a component's event in `partOfAct`.
 */
export const onOnce: DirectiveTransform = (directive, node, context) => {
  const compiled = DOMDirectiveTransforms.on(directive, node, context)
  const event = directive.arg && 'content' in directive.arg ? directive.arg.content : ''
  const isPress = ['button click', 'form submit'].includes(`${node.tag} ${event}`)
  if (!isPress && node.tagType !== ElementTypes.COMPONENT) return compiled
  if (!context.imports.some((x) => x.path === path)) {
    context.imports.push({ exp: createSimpleExpression('* as _acts'), path })
  }
  const wrapper = isPress ? '_acts.once' : '_acts.partOfAct'
  return { ...compiled, props: compiled.props.map((p) => ({ ...p, value: createCallExpression(wrapper, [p.value]) })) }
}
