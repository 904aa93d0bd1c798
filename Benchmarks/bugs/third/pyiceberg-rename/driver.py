from lake import catalog

catalog.rename_table("shop.orders", "shop.sales")
print("renamed")
