<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed } from 'vue'
import { server } from '../telephones/store'
import { useSession } from '../session/store'
import type { Credential } from './sheets'
defineProps<{ list: Credential[] }>()
const emit = defineEmits<{ done: [] }>()
const session = useSession()
/** The node's announced address. This page's own address may work on this computer only. */
const origin = computed(() => session.site?.nodes.find((n) => n.node === session.site?.node)?.url ?? location.origin)
const print = () => window.print()
</script>

<template>
  <div class="scroll">
    <div class="row panel noprint">
      <p class="grow warn"><Icon name="warn" /> {{ $t('sheets.once') }}</p>
      <button class="primary" @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
      <button class="danger" @click="emit('done')">{{ $t('sheets.forget') }}</button>
    </div>
    <section v-for="(c, i) in list" :key="i" class="panel sheet" data-testid="sheet">
      <h2>{{ session.site?.name }} · {{ c.name }}</h2>
      <dl>
        <dt>{{ $t('field.number') }}</dt><dd>{{ c.number }}</dd>
        <template v-if="c.user">
          <dt>{{ $t('sheets.address') }}</dt><dd>{{ origin }}</dd><dt>{{ $t('login.user') }}</dt><dd>{{ c.user }}</dd>
          <dt>{{ $t('sheets.password') }}</dt><dd><code>{{ c.password }}</code></dd>
        </template>
        <template v-if="c.username">
          <dt>{{ $t('sheets.sip_server') }}</dt><dd>{{ server(session.site) }}</dd><dt>{{ $t('sheets.sip_user') }}</dt>
          <dd>{{ c.username }}</dd><dt>{{ $t('sheets.sip_secret') }}</dt><dd><code>{{ c.secret }}</code></dd>
        </template>
      </dl>
      <p v-if="c.user">{{ $t('sheets.user_help') }}</p>
      <p v-if="c.username">{{ $t('sheets.phone_help') }}</p>
    </section>
  </div>
</template>

<style scoped>
section { margin-top: .6rem; } dl { display: grid; grid-template-columns: 9rem 1fr; gap: .4rem 1rem; font-size: 1.1rem; } dt { color: var(--dim); }
dd { margin: 0; } code { font-size: 1.2rem; letter-spacing: .08em; }
</style>
