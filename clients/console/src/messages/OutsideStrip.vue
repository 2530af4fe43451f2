<script setup lang="ts">
import { stamp } from '../ui/time'
import { useOutside } from './outside'

/** Shows texts from mobiles, satellite telephones and Beidou on every page, until a dispatcher has read them. */
const outside = useOutside()
</script>

<template>
  <section
    v-if="outside.unread.length" class="outside noprint" :aria-label="$t('warnings.outside.title')"
    data-testid="outside-strip"
  >
    <b v-if="outside.unread.length > 1" class="count" data-testid="outside-count">
      {{ $t('warnings.outside.unread', { n: outside.unread.reduce((n, m) => n + (m.outside?.texts ?? 1), 0) }) }}
    </b>
    <article v-for="m in outside.unread" :key="m.id" :data-testid="`outside-${m.id}`">
      <span v-if="m.exercise" class="chip">{{ $t('warnings.outside.in_exercise') }}</span>
      <b>{{ outside.senderOf(m) }}</b>
      <p class="grow">{{ m.text }}</p>
      <small>{{ stamp(m.at) }}</small>
      <button class="small primary" data-testid="outside-read" @click="outside.read(m)">
        {{ $t('warnings.outside.read') }}
      </button>
    </article>
  </section>
</template>

<style scoped>
.outside {
  flex: none; max-height: 7.5rem; overflow: auto; background: var(--bad-bg); border-left: .5rem solid var(--bad);
}
.count { display: block; position: sticky; top: 0; padding: 0 .8rem; background: var(--bad); color: var(--bad-ink); }
/* The button stands at a text's end, so that nobody marks lines as seen that are out of view. */
article > button { align-self: flex-end; }
article { display: flex; gap: .6rem; align-items: baseline; padding: .15rem .8rem; }
article > :not(p) { flex: none; }
p { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere; font-size: 1.08rem; }
</style>
