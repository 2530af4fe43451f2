<script setup lang="ts">
import { computed } from 'vue'
import type { SiteTrust } from '../../wire/types'
import QrCode from './QrCode.vue'

/** The code that a new phone scans first. It holds nothing of the invitation, since plain HTTP can be forged. */
const props = defineProps<{ trust: SiteTrust; link: string }>()
const page = computed(() => {
  const { origin, hostname } = new URL(props.link)
  return props.trust.port ? `http://${hostname}:${props.trust.port}/` : `${origin}/trust/`
})
</script>

<template>
  <section class="first">
    <QrCode :text="page" :label="$t('invite.trust.title')" data-testid="trust-qr" />
    <div>
      <b>{{ $t('invite.trust.title') }}</b>
      <p>{{ $t('invite.trust.how') }} <code data-testid="trust-link">{{ page }}</code></p>
      <p class="dim">{{ $t('invite.trust.compare') }} <code data-testid="trust-fingerprint">{{ trust.fingerprint }}</code></p>
    </div>
  </section>
</template>

<style scoped>
.first {
  grid-column: 1 / -1; display: grid; grid-template-columns: 1fr 8rem; gap: 1rem; align-items: center; text-align: left;
  padding-bottom: .8rem; border-bottom: 1px solid var(--line);
}
/* Far from the invitation's code, so that a camera sees only one of them. */
.first .qr { order: 1; }
p { margin: .2rem 0 0; } code { user-select: all; }
</style>
