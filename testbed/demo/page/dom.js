/** @typedef {Node | string | false | undefined} Child */

/**
 * Makes an element. A text stays text, whoever has written it.
 * @param {string} name a tag with its classes, such as "li.cut"
 * @param {Record<string, string | number | boolean | undefined>} attributes
 * @param {(Child | Child[])[]} children
 */
export function h(name, attributes, ...children) {
  const [tag, ...classes] = name.split('.')
  const element = document.createElement(tag)
  element.className = classes.join(' ')
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) element.setAttribute(key, String(value))
  }
  for (const child of children.flat()) if (child) element.append(child)
  return element
}

/**
 * Makes a node look like a new one. It keeps the elements, and so their focus, animations and half-made clicks.
 * @param {ChildNode} old
 * @param {ChildNode} fresh
 */
export function patch(old, fresh) {
  if (old.isEqualNode(fresh)) return
  if (!(old instanceof Element && fresh instanceof Element && old.tagName === fresh.tagName)) {
    old.replaceWith(fresh)
    return
  }
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name)
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value)
  const [have, want] = [[...old.childNodes], [...fresh.childNodes]]
  want.forEach((child, i) => (have[i] ? patch(have[i], child) : old.append(child)))
  for (const child of have.slice(want.length)) child.remove()
}
