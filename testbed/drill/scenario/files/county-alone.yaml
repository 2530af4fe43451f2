# 建昌 2024：两条骨干光缆同时中断，全县与外界失去联系 26 小时。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: county-alone
title: 一县孤立 26 小时（建昌 2024）
about: 洪水冲断两条骨干光缆，建昌县与省里的通信全部中断。县里三台服务器继续指挥调度，省里照常运转；26 小时后光缆抢通，两边积下的五万条记录在一分钟内补齐。
seed: 2024
pace: 26m           # 情景中的 26 分钟在演练中为 1 秒

sites:
  省指挥中心: {code: 210000}
  建昌县: {nodes: 3, under: 省指挥中心, code: 211422}

links:
  骨干光缆（两条）: {between: [建昌县, 省指挥中心], bearer: wired}
  应急卫星站: {between: [建昌县, 省指挥中心], bearer: vsat}

groups:
  防汛指挥: {home: 省指挥中心, with: [建昌县]}
  县抢险组: {home: 建昌县, with: [省指挥中心]}

people:
  省值班员: {at: 省指挥中心, group: 防汛指挥}
  县值班员: {at: 建昌县, group: 防汛指挥}
  抢险队长: {at: 建昌县, group: 县抢险组}
  二道湾子乡: {at: 建昌县, group: 县抢险组, by: telephone}
  黑山科乡: {at: 建昌县, group: 县抢险组, by: telephone}
  # 二十个乡的值班电话，等待点名；其中两部无人接听
  牤牛营子乡: {at: 建昌县, by: telephone}
  药王庙乡: {at: 建昌县, by: telephone}
  玲珑塔乡: {at: 建昌县, by: telephone}
  大屯乡: {at: 建昌县, by: telephone}
  八家子乡: {at: 建昌县, by: telephone}
  喇嘛洞乡: {at: 建昌县, by: telephone}
  小德营子乡: {at: 建昌县, by: telephone}
  汤神庙乡: {at: 建昌县, by: telephone}
  王宝营子乡: {at: 建昌县, by: telephone}
  老大杖子乡: {at: 建昌县, by: telephone}
  要路沟乡: {at: 建昌县, by: telephone}
  魏家岭乡: {at: 建昌县, by: telephone}
  西碱厂乡: {at: 建昌县, by: telephone}
  头道营子乡: {at: 建昌县, by: telephone}
  新开岭乡: {at: 建昌县, by: telephone}
  贺杖子乡: {at: 建昌县, by: telephone, away: yes}
  养马甸子乡: {at: 建昌县, by: telephone}
  和尚房子乡: {at: 建昌县, by: telephone}
  杨树湾子乡: {at: 建昌县, by: telephone}
  石佛乡: {at: 建昌县, by: telephone, away: yes}

timeline:
  - at: 0h
    say: 两条骨干光缆中断
    cut: [骨干光缆（两条）, 应急卫星站]
  - at: 10m
    until: 20h
    say: 县、省两地各自指挥，各记下两万五千条
    write: {at: 建昌县, group: 防汛指挥, messages: 25000, writers: 24}
  - at: 10m
    until: 20h
    write: {at: 省指挥中心, group: 防汛指挥, messages: 25000, writers: 24}
  - at: 10m
    until: 22h
    talk: {who: 抢险队长, bursts: 12}
  - at: 10m
    until: 22h
    talk: {who: 县值班员, bursts: 8, length: 3s}
  - at: 12h
    say: 县里改了省里那个组的组名
    rename: {at: 建昌县, group: 防汛指挥, to: 建昌防汛指挥}
  - at: 23h
    say: 县里用三路线路对二十个乡点名
    roll-call: {at: 建昌县, group: 县抢险组, lines: 3}
  - at: 24h
    say: 县里拉响 5 次告警，其中 3 次在失联期间已经解除
    alarms: {at: 建昌县, group: 防汛指挥, raised: 5, over: 3}
  - at: 24h
    say: 省、县都列出失联站点
    out of touch: {at: 省指挥中心, sites: 建昌县}
  - at: 24h
    out of touch: {at: 建昌县, sites: 省指挥中心}
  - at: 26h
    say: 光缆抢通
    mend: 骨干光缆（两条）
  - at: 26h
    wait: {for: caught up, limit: 4m}
  - at: 26h
    say: 组归省里所有，由省里定名：退回县里的改名
    answer: {group: 防汛指挥, of: 建昌县, accept: no}
  - at: 26h
    named: {group: 防汛指挥, name: 防汛指挥}
  - at: 26h
    wait: {for: recordings, limit: 2m}
  - at: 27h
    say: 光缆再次中断，省里的长话音传不到县里
    cut: 骨干光缆（两条）
  - at: 27h
    until: 28h
    talk: {who: 省值班员, bursts: 3, length: 16s}
  - at: 30h
    say: 应急卫星站开通，补传录音只占一小部分带宽
    mend: 应急卫星站
  - at: 30h
    wait: {for: recordings, limit: 2m}

checks:
  calls_refused: 0
  roll_called: 20
  roll_minutes: at most 15
  roll_wrong: 0
  caught_up_s: at most 60
  messages: at least 50000
  lost: 0
  doubled: 0
  bursts_lost: 0
  recordings_share: at most 0.3
  phones_deaf: 0
  alarms_wrong: 0
  groups_without_an_owner: 0
