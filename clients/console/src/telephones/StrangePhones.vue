<script setup lang="ts">
import { onMounted, onUnmounted } from 'vue'
import { stamp } from '../ui/time'
import { usePhones } from './store'

/** Lists failed SIP registrations whose user name belongs to no unit. */
const phones = usePhones()
onMounted(phones.watch)
onUnmounted(phones.leave)
</script>

<template>
  <section v-if="phones.strange.length" data-testid="strange-phones">
    <p class="warn">{{ $t('phones.strange') }}</p>
    <table>
      <thead><tr><th>{{ $t('phones.user') }}</th><th>{{ $t('phones.title') }}</th></tr></thead>
      <tbody>
        <tr v-for="s in phones.strange" :key="s.user">
          <td>{{ s.user }}</td>
          <td>{{ s.failed && $t('phones.failed', { at: stamp(s.failed.at), from: s.failed.from, why: $t(`phones.why.${s.failed.why}`) }) }}</td>
        </tr>
      </tbody>
    </table>
  </section>
</template>
